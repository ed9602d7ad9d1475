import { UsageError, type Advice } from '../../../core/errors.js';
import { refuseForeignFile, adviseOnTemplate } from '../../../cluster/source/foreign-files.js';
import { fillIn, placeholderIn, refuseStatements } from '../../../cluster/source/placeholders.js';
import { scopeOf, sectionsOf, tokensOf, type ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import { acceptsLeaderOnly, checkIn, hasUnreadCheck } from '../../../cluster/components/haproxy/health-check.js';
import {
  databaseListeners,
  intendedListeners,
  writeAndReadListeners,
  writeListenersOf,
  type AllListeners,
  type Listener,
} from '../../../cluster/components/haproxy/listeners.js';
import { isSameNode } from '../../../cluster/components/haproxy/servers.js';
import { withVariables, type AssumedCondition } from '../../../cluster/components/haproxy/variables.js';
import { chooseListeners, type PortSigns } from '../../../cluster/components/haproxy/source/choice.js';
import { exactPlace, joinedText, refuseMisfits, type HaproxyFiles, type HaproxyText } from './files.js';
import { rulesByPort, splitByPort } from './ports.js';
import { refuseUnknownSyntax } from './release.js';
import { hidesRoute, replaceUnknown } from './unknown-values.js';

/** The files of the user's HAProxy, which lead to one cluster. */
export interface HaproxySource extends AllListeners, HaproxyFiles {
  /** Of the first file. */
  path: string;
  /** Of all files, with the values of their variables. */
  lines: string[];
  sections: ConfigSection[];
  /** It finds the leader by a script, an agent or raw bytes, which the twin cannot have. */
  hasUnreadCheck: boolean;
  assumed: AssumedCondition[];
  /** As `replaceUnknown` returns it. */
  unknown: ReadonlyMap<number, readonly string[]>;
  /** How it was parsed, for parsing it again after an edit. */
  variables: Readonly<Record<string, string>>;
  reading: HaproxyReading;
}

/** What the other sources tell about the cluster. */
export interface HaproxyReading extends PortSigns {
  /** Whether a file in which no port leads to the leader is taken, with that mistake. */
  keepsBroken?: boolean;
  /** The twin is a primary cluster, whose leader fails /standby-leader. */
  isStandbyCluster?: boolean;
  /** The user's release of HAProxy. */
  release?: string | undefined;
  /** Whether a variable that is not given is surely unset. */
  knowsVariables?: boolean;
  hasNamesakes?: boolean;
}

/** A value that its tool could not tell decides where sessions go. The message is its place. */
export class UnknownRoute extends UsageError {}

const USUAL_PATH = '/etc/haproxy/haproxy.cfg';

type Lines = Pick<HaproxySource, 'files' | 'lines'>;

/**
 * Parses the files of one HAProxy. Variables and `defaults` hold in later files too.
 * @throws UsageError `IMPORT_HAPROXY` where no port leads to a leader; `TWO_CLUSTERS`; UnknownRoute.
 */
export function parseHaproxyFiles(
  files: readonly HaproxyText[],
  variables: Readonly<Record<string, string>>,
  reading: HaproxyReading = {},
): HaproxySource {
  const {
    keepsBroken = false,
    postgresPorts = [],
    isStandbyCluster = false,
    via = [],
    release,
    knowsVariables = false,
  } = reading;
  const assumed: AssumedCondition[] = [];
  for (const { text, path } of files.filter(({ renderedBy }) => !renderedBy)) {
    refuseForeignFile(text, path, USUAL_PATH, 'IMPORT_HAPROXY');
    refuseStatements(text, path, 'IMPORT_HAPROXY', adviseOnTemplate(text, USUAL_PATH));
  }
  // Web pages indent with no-break spaces. A template's {{ name }} has to be one word.
  const plain = joinedText({ files })
    .replace(/[^\S\n\t]/g, ' ')
    .replace(/\{\{[^{}\n]*\}\}|__\w{1,80}__/g, (all) => fillIn(all.replaceAll(' ', ''), variables));
  const filled = withVariables(
    isStandbyCluster
      ? plain.replaceAll(/^(\s*(?:(?:option|type)\s+httpchk|(?:http|tcp)-check)\s.*\/)standby[-_]leader/gm, '$1leader')
      : plain,
    variables,
    { release, knowsVariables, assumed },
  );
  const { text, unknown } = replaceUnknown(filled, files);
  const source = {
    files,
    unknown,
    variables,
    reading,
    hasNamesakes: reading.hasNamesakes ?? false,
    lines: text.split('\n'),
    sections: sectionsOf(text).flatMap(splitByPort),
  };
  const hidden = [...unknown.keys()].find((number) => hidesRoute(source.lines[number - 1] ?? ''));
  if (hidden) throw new UnknownRoute(exactPlace(source, hidden));
  refuseMisfits(source, source.lines);
  refuseUnknownSyntax(source, release);
  const usual = keepsBroken
    ? intendedListeners(source.sections, postgresPorts)
    : writeAndReadListeners(source.sections);
  const [first] = unknown.keys();
  if (!usual && first) throw new UnknownRoute(exactPlace(source, first));
  if (!usual) refuseWithoutLeader(source, postgresPorts);
  const listeners = chooseListeners(source.sections, usual, reading);
  // Writes may well take the port whose check we cannot read.
  const hasOtherCheck = source.lines.some((line) => UNREAD_CHECK.test(tokensOf(line).join(' ')));
  const findsLeader = acceptsLeaderOnly(listeners.write.check);
  if (hasOtherCheck && !findsLeader && !keepsBroken) refuseWithoutLeader(source, postgresPorts);
  const isUnread = [listeners.write, ...databaseListeners(source.sections, postgresPorts)].some(({ checked }) =>
    hasUnreadCheck(checked, source.sections),
  );
  const [rule] = rulesByPort(listeners.write.front);
  if (rule)
    throw refusalAt(source, rule.number, 'use_backend', {
      expected: 'a frontend whose dst_port is compared with plain ports',
      hint: 'Import a copy with one frontend for each port.',
    });
  if (via.length === 0) refuseTwoClusters(source);
  return { path: files[0]?.path ?? '', ...source, ...listeners, hasUnreadCheck: isUnread && !findsLeader, assumed };
}

/** An error at a word of a line. */
export function refusalAt(
  source: Lines,
  line: number,
  word: string,
  { expected, ...advice }: Advice & { expected: string },
): UsageError {
  const column = Math.max(0, source.lines[line - 1]?.indexOf(word) ?? 0) + 1;
  return new UsageError(`${exactPlace(source, line)}:${column}: expected ${expected}, got ${word}`, {
    code: 'IMPORT_HAPROXY',
    ...advice,
  });
}

/** @throws UsageError `IMPORT_HAPROXY` if `needed`, a part of that line, has a placeholder. */
export function refusePlaceholder(source: Lines, line: number, needed: string): void {
  // HAProxy's own formats, pages and patterns have braces, brackets and percent signs.
  const placeholder = /^\s*(\S+-format|http-re|stats )/.test(needed) ? undefined : placeholderIn(needed);
  if (!placeholder) return;
  const hint = 'Give variables with --env-file FILE, or import the file that HAProxy runs with.';
  throw refusalAt(source, line, placeholder, {
    expected: 'a value for the placeholder',
    hint,
    advises: ['--env-file'],
  });
}

const UNREAD_CHECK = /option (external|tcp|pgsql)-check|agent-check/;
const OTHER_CHECKS = [/option (external|tcp|pgsql)-check/, /agent-check|server-template/, /option httpchk( \S+){0,2}/];

function refuseWithoutLeader(source: Lines & Pick<HaproxySource, 'sections'>, postgresPorts: readonly number[]): never {
  const lines = source.lines.map((line) => tokensOf(line).join(' '));
  for (const [index, line] of lines.entries())
    if (/^(bind|server-template|option httpchk|http-check|[{$])/.test(line)) refusePlaceholder(source, index + 1, line);
  const back = intendedListeners(source.sections, postgresPorts)?.write.back;
  const mode =
    back &&
    scopeOf(back, source.sections)
      .flatMap((one) => one.lines)
      .findLast(({ words }) => words[0] === 'mode');
  if (mode?.words[1] === 'http')
    throw refusalAt(source, mode.number, 'mode http', {
      expected: 'mode tcp',
      hint: `PostgreSQL does not speak HTTP. ${describeModeFix(source.sections, postgresPorts)}`,
    });
  const asking = source.sections.find((one) => acceptsLeaderOnly(checkIn([one]) ?? ''));
  if (asking && !back)
    throw refusalAt(source, asking.number, `${asking.kind} ${asking.name}`.trim(), {
      expected: 'a section with databases as its servers and a TCP port that leads to it',
      hint: 'Check its `server` lines, and its `bind` or that of its frontend.',
    });
  const expected = 'a port whose health check only the leader passes';
  const hint =
    'Writes go through the TCP port whose section asks Patroni: `option httpchk GET /primary` at the port of its REST API.';
  for (const check of OTHER_CHECKS) {
    const index = lines.findIndex((line) => check.test(line));
    const found = check.exec(lines[index] ?? '')?.[0];
    if (found !== undefined) throw refusalAt(source, index + 1, found, { expected, hint });
  }
  const more = 'If HAProxy reads more files, such as a folder conf.d, give --haproxy once for each.';
  throw refusalAt(source, back?.number ?? 1, 'none', { expected, hint: `${hint} ${more}`, advises: ['--haproxy'] });
}

/** A `mode` in `defaults` stays, since other sections may need it. */
function describeModeFix(sections: readonly ConfigSection[], postgresPorts: readonly number[]): string {
  const { front, back } = intendedListeners(sections, postgresPorts)?.write ?? {};
  const steps = [...new Set([front, back])].flatMap((section) => {
    const modes = section ? scopeOf(section, sections).flatMap(({ lines }) => lines) : [];
    const mode = modes.findLast(({ words }) => words[0] === 'mode');
    if (!section || mode?.words[1] !== 'http') return [];
    const name = `\`${section.kind} ${section.name}\``;
    return section.lines.includes(mode)
      ? `change \`mode http\` to \`mode tcp\` in ${name}`
      : `add the line \`mode tcp\` to ${name}`;
  });
  return `To fix it, ${steps.join(', and ')}. The health check stays one over HTTP.`;
}

function refuseTwoClusters(source: Pick<HaproxySource, 'files' | 'sections'>): void {
  const [first, ...others] = writeListenersOf(source.sections);
  const other = others.find(
    ({ servers }) => !servers.some((one) => first?.servers.some((own) => isSameNode(one, own))),
  );
  if (!first || !other) return;
  const describe = ({ front, servers }: Listener) =>
    `${front.kind} ${front.name} (${servers.map(({ name }) => name).join(', ')})`;
  const two = `${describe(first)}, ${describe(other)}`;
  throw new UsageError(`${exactPlace(source, other.front.number)}: expected one cluster, got two: ${two}`, {
    code: 'TWO_CLUSTERS',
    hint: 'Choose one by its port for writes: --via PORT.',
    advises: ['--via'],
  });
}
