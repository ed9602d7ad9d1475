import { isBuiltInLocale, isPackagedLocale } from '../../../infra/images/locales.js';
import { codeOf, type Piece } from './sql-pieces.js';

/** Something that a statement needs of the server. */
export interface Use {
  kind: 'extension' | 'locale' | 'feature';
  /** For a feature, what messages call it. */
  name: string;
  /** Where in the statement. */
  index: number;
  /** The first PostgreSQL with that feature. */
  since?: number;
  /** It is installed where that is possible, but the script may do without it. */
  isOptional?: boolean;
  /** It is not needed if the script makes an object of this name itself. */
  unlessDefined?: string;
}

/** A pattern in which a blank stands for any. Its groups have indices. */
const sql = (pattern: string): RegExp => new RegExp(pattern.replaceAll(' ', String.raw`\s+`), 'dgi');
const NAME = String.raw`(?:(?:"[^"\n]*")+|[\w$\x80-\xff]+)`;

/** Functions that newer servers have built in, by the first version with them. */
const FUNCTIONS = new Map(
  Object.entries({
    14: 'date_bin string_to_table trim_array',
    16: 'any_value array_sample array_shuffle json_arrayagg json_objectagg pg_input_is_valid random_normal',
    17: 'json_exists json_query json_serialize json_table json_value uuid_extract_timestamp uuid_extract_version',
    18: 'array_reverse array_sort casefold crc32c pg_restore_attribute_stats pg_restore_relation_stats uuidv4 uuidv7',
  }).flatMap(([since, names]) => names.split(' ').map((name) => [name, Number(since)] as const)),
);
const FUNCTION_NAMES = [...FUNCTIONS.keys()].join('|');
/** Not one of another schema, and no alias with its columns. */
const CALL = sql(
  String.raw`(?<![\w$\x80-\xff."])(?:"?pg_catalog"?\.)?"?(${FUNCTION_NAMES})"?\s*\((?<!(?:\)|\bAS\s)\s*[\w"]+\s*\()`,
);
const DEFINITION = sql(
  String.raw`\b(?:FUNCTION|PROCEDURE|AGGREGATE|TABLE|VIEW|TYPE|COLLATION|RENAME TO) (?:IF NOT EXISTS )?(?:${NAME}\.)?(${NAME})` +
    String.raw`|\b(${FUNCTION_NAMES})\s*\([\w\s,"]+\)\s*AS\s*\(`,
);

const SYNTAX: readonly (readonly [name: string, since: number, pattern: RegExp])[] = [
  ['BEGIN ATOMIC', 14, sql(String.raw`\bBEGIN ATOMIC\b`)],
  ['SET COMPRESSION', 14, sql(String.raw`\bSET COMPRESSION (?:lz4|pglz)\b`)],
  ['MERGE', 15, sql(String.raw`^MERGE INTO\b`)],
  ['NULLS NOT DISTINCT', 15, sql(String.raw`\bNULLS NOT DISTINCT\b`)],
  ['security_invoker', 15, sql(String.raw`\bsecurity_invoker\b(?<=\bWITH\s*\([^()]*)`)],
  ['IS JSON', 16, sql(String.raw`\bIS (?:NOT )?JSON\b`)],
  ['NOT ENFORCED', 18, sql(String.raw`\bNOT ENFORCED\b(?<=\)\s*NOT ENFORCED)`)],
  ['WITHOUT OVERLAPS', 18, sql(String.raw`\bWITHOUT OVERLAPS\b`)],
  [
    'NOT NULL as a constraint of the table',
    18,
    sql(String.raw`\bNOT NULL(?<=(?:[,(]|\bADD\s)\s*(?:CONSTRAINT ${NAME} )?NOT NULL) ${NAME}\s*(?:[,;)]|NO)`),
  ],
];
const GENERATED = sql(String.raw`\bGENERATED ALWAYS AS\s*\(`);
const NEWER_COLLATIONS = new Map(Object.entries({ unicode: 16, pg_c_utf8: 17, pg_unicode_fast: 18 }));

const CREATE_EXTENSION = String.raw`CREATE EXTENSION (?:IF NOT EXISTS )?(${NAME})`;
const [EXTENSION, EXTENSION_IN_BODY] = [sql(`^${CREATE_EXTENSION}`), sql(CREATE_EXTENSION)];
/** What names a library: LOAD, and a function in C. */
const LIBRARY = sql(String.raw`(?:^LOAD '(?:\$libdir/)?|\bAS '\$libdir/)(\w+)`);
const COLLATE = sql(String.raw`(?:\bCOLLATE |^CREATE COLLATION [^(]*\sFROM )(?:(${NAME})\s*\.\s*)?(${NAME})`);
const LOCALE_OPTION = sql(String.raw`\b(?:locale|lc_collate|lc_ctype)\s*=\s*('[^']*'|${NAME})`);
const LOCALE_SETTING = sql(String.raw`\bSET (?:LOCAL |SESSION )?"?lc_\w+"?(?:\s*=\s*| TO )('[^']*'|${NAME})`);

/** Statements that cannot fail for what they name, or that the load leaves out. */
const WITHOUT_NEEDS =
  /^(?:DROP|GRANT|REVOKE|SECURITY|(?:CREATE|ALTER|COMMENT\s+ON)\s+(?:DATABASE|SYSTEM|ROLE|USER|GROUP|TABLESPACE|SUBSCRIPTION))\b/i;
/** Most statements of a large script are rows. This spares them all further work. */
const PLAIN_ROWS = /^INSERT\b/i;
const NOT_PLAIN = new RegExp(String.raw`${FUNCTION_NAMES}|COLLATE|\sJSON\b`, 'i');

/** Whether the server gets to check a statement. */
export function isChecked({ text }: Piece): boolean {
  return !WITHOUT_NEEDS.test(text);
}

/** What a statement needs, and the names that it defines. Comments, strings and bodies of functions need nothing. */
export function readStatement(piece: Piece): { uses: Use[]; defines: string[] } {
  const { text } = piece;
  if (!isChecked(piece) || (PLAIN_ROWS.test(text) && !NOT_PLAIN.test(text))) return { uses: [], defines: [] };
  const code = codeOf(piece);
  // The body of a DO block or of a function may define something, too.
  const defines = [...text.matchAll(DEFINITION)].map((match) => unquoted(match[1] ?? match[2] ?? ''));
  if (/^(?:COMMENT|ALTER\s+(?:FUNCTION|AGGREGATE))\b/i.test(text)) return { uses: [], defines };
  return { uses: [...extensionsIn(text, code), ...localesIn(text, code), ...featuresIn(code)], defines };
}

function unquoted(name: string): string {
  return /^["']/.test(name) ? name.slice(1, -1) : name.toLowerCase();
}

/** A group of a match in the code, as the statement has it. */
function groupOf(match: RegExpExecArray, group: number, text: string): { name: string; index: number } {
  const [index, end] = match.indices?.[group] ?? [0, 0];
  return { name: unquoted(text.slice(index, end)), index };
}

function extensionsIn(text: string, code: string): Use[] {
  const use = (match: RegExpExecArray): Use => ({ kind: 'extension', ...groupOf(match, 1, text) });
  const body = /^DO\b/i.test(text) ? text.replace(/--.*/g, (comment) => ' '.repeat(comment.length)) : '';
  const libraries = [...text.matchAll(LIBRARY)].filter(({ index }) => code[index] === text[index]);
  const optional = [...body.matchAll(EXTENSION_IN_BODY), ...libraries];
  return [...[...code.matchAll(EXTENSION)].map(use), ...optional.map((match) => ({ ...use(match), isOptional: true }))];
}

function localesIn(text: string, code: string): Use[] {
  const use = (match: RegExpExecArray): Use => ({ kind: 'locale', ...groupOf(match, 1, text) });
  const collations = [...code.matchAll(COLLATE)].flatMap((match) =>
    collationUse(groupOf(match, 1, text).name, groupOf(match, 2, text)),
  );
  const settings = [...code.matchAll(LOCALE_SETTING)].map((match) => ({ ...use(match), isOptional: true }));
  const provider = /^CREATE\s+COLLATION\b/i.test(code) && (/\bprovider\s*=\s*['"]?(\w+)/i.exec(text)?.[1] ?? 'libc');
  const own = provider && provider.toLowerCase() === 'libc' ? [...code.matchAll(LOCALE_OPTION)].map(use) : [];
  const builtIn: Use[] =
    provider === 'builtin' ? [{ kind: 'feature', name: 'the provider builtin', since: 17, index: 0 }] : [];
  return [...collations, ...[...settings, ...own].filter(({ name }) => !isBuiltInLocale(name)), ...builtIn];
}

function collationUse(schema: string, { name, index }: { name: string; index: number }): Use[] {
  if (!['', 'pg_catalog'].includes(schema) || /^(?:default|C|POSIX|C\.utf8|ucs_basic|.*-x-icu)$/.test(name)) return [];
  const common = { index, unlessDefined: name };
  const since = NEWER_COLLATIONS.get(name);
  if (since !== undefined) return [{ kind: 'feature', name: `the collation ${name}`, since, ...common }];
  // Without a schema it may be that of an extension.
  return [{ kind: 'locale', name, isOptional: schema === '' && !isPackagedLocale(name), ...common }];
}

function featuresIn(code: string): Use[] {
  const feature = (name: string, since: number, { index }: RegExpExecArray): Use => ({
    kind: 'feature',
    name,
    since,
    index,
  });
  const calls = [...code.matchAll(CALL)].map((match) => {
    const name = (match[1] ?? '').toLowerCase();
    return { ...feature(`${name}()`, FUNCTIONS.get(name) ?? 0, match), unlessDefined: name };
  });
  const syntax = SYNTAX.flatMap(([name, since, pattern]) =>
    [...code.matchAll(pattern)].map((match) => feature(name, since, match)),
  );
  const virtual = [...code.matchAll(GENERATED)]
    .filter((match) => !/^\s*STORED\b/i.test(afterParentheses(code.slice(match.index))))
    .map((match) => feature('a virtual generated column', 18, match));
  return [...calls, ...syntax, ...virtual];
}

/** What follows the first pair of parentheses. */
function afterParentheses(code: string): string {
  let depth = 0;
  for (const { 0: sign, index } of code.matchAll(/[()]/g)) {
    depth += sign === '(' ? 1 : -1;
    if (depth === 0) return code.slice(index + 1);
  }
  return '';
}
