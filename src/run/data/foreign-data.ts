const QUOTED = String.raw`(?<!\w)E'(?:\\.|''|[^'\\])*'|'[^']*'|"[^"]*"|\$(\w*)\$.*?\$\1\$|--[^\n]*|/\*.*?\*/`;
const OPTIONS = /\bOPTIONS\s*\([^)]*\)/gi;
/** Before it stands the end of the columns, or of the bounds of a partition. */
const SERVER = /(?<=\)\s*|\bDEFAULT\s+)SERVER\s+[^\s;]+/gi;
const FOREIGN_OBJECT =
  /^(CREATE|ALTER|DROP|COMMENT\s+ON|IMPORT)\s+(SERVER|USER\s+MAPPING|FOREIGN\s+(?:TABLE|SCHEMA|DATA))\b/i;

/**
 * A statement about foreign data without addresses and passwords, on as many lines; undefined for any other statement.
 * A foreign table becomes an empty table, so views and scripts that use it still work.
 */
export function withoutForeignData(statement: string): string | undefined {
  const [, verb, object] = FOREIGN_OBJECT.exec(statement)?.map((word) => word.toUpperCase()) ?? [];
  if (object === undefined) return undefined;
  // Without a host, libpq would connect to the twin itself.
  const bare = replaceCode(statement, OPTIONS, object === 'SERVER' ? "OPTIONS (host '/nowhere')" : '');
  if (verb === 'IMPORT' || (verb === 'ALTER' && bare !== statement)) return lineEnds(statement);
  return object.endsWith('TABLE') ? replaceCode(bare, SERVER, '').replace(/FOREIGN ?/i, '') : bare;
}

/** A REFRESH that leaves its view unpopulated if that needs another server, or a view that does. */
export function optionalRefresh(statement: string): string {
  const handler = 'EXCEPTION WHEN connection_exception OR object_not_in_prerequisite_state THEN';
  return `DO $refresh$BEGIN ${statement.replace(/;?$/, ';')} ${handler} END$refresh$;`;
}

/** Replaces a pattern outside quotes and comments. */
function replaceCode(text: string, pattern: RegExp, replacement: string): string {
  const masked = text.replace(new RegExp(QUOTED, 'gis'), (part) =>
    (/^[-/]/.test(part) ? ' ' : '"').repeat(part.length),
  );
  return [...masked.matchAll(pattern)].reduceRight((result, { 0: { length }, index }) => {
    const end = index + length;
    return result.slice(0, index) + replacement + lineEnds(text.slice(index, end)) + result.slice(end);
  }, text);
}

function lineEnds(text: string): string {
  return text.replace(/[^\n]+/g, '');
}
