import type { Reason } from '../../../cluster/source/section.js';
import type { Change } from '../../../cluster/topology/changes.js';
import {
  cacheByFile,
  scopeOf,
  scopeOfCheck,
  tokensOf,
  type ConfigLine,
} from '../../../cluster/components/haproxy/config-file.js';
import { checkIn, checkScopeOf } from '../../../cluster/components/haproxy/health-check.js';
import { boundPorts, useOf } from '../../../cluster/components/haproxy/listeners.js';
import { serversOf } from '../../../cluster/components/haproxy/servers.js';
import { usualBackend } from '../../../cluster/components/haproxy/usual-backend.js';
import { shortPlace } from './files.js';
import { keywordOf, RENAMED, rewriteLine, type LineContext, type PlacedProxy, type Rewritten } from './lines.js';
import { listSections } from './release.js';
import { leaveOut, linesLeftOut, SECTIONS_LEFT_OUT } from './rules.js';
import { refusePlaceholder } from './source.js';

interface RewrittenHaproxy {
  text: string;
  /** For each line of `text`, the number of the user's line that it comes from. */
  lineNumbers: number[];
  changes: Change[];
}

type NumberedLine = Rewritten & { number: number };

const OTHER_SERVICE: Reason = { why: 'left out: its servers are not the databases of this cluster', kind: 'unused' };
const ONE_CHECK: Reason = {
  why: 'changed: the twin gives all its servers the same check',
  kind: 'changed',
  affects: 'way',
};
const UNKNOWN_VALUE: Reason = {
  why: 'assumed: a default, since its value is not known',
  kind: 'assumed',
  affects: 'way',
  option: '--ssh HOST',
};
const OF_CHECK = /^(option \S*(chk|-check)|(http|tcp)-check)( |$)/;
const MOST_OTHER_SERVICES = 20;
const INDENT = '    ';

/**
 * A haproxy.cfg of the user with the addresses of the stack. Comments go: one may be an old line with a password.
 * @throws UsageError `IMPORT_HAPROXY` for a placeholder whose value the stack needs.
 */
export const rewriteHaproxy = cacheByFile((context: PlacedProxy): RewrittenHaproxy => {
  const { source } = context;
  const before = source.lines.slice(0, (source.sections[0]?.number ?? 1) - 1).flatMap(outsideSections);
  const used = [source.write, source.read].map((one) => listSections(one, source.sections));
  const all = [
    ...before,
    ...source.sections.flatMap((section) => {
      const [isOfWrites, isOfReads] = used.map((sections) => sections.includes(section));
      const part = isOfWrites || /^(global|program)$/.test(section.kind) ? 'way' : isOfReads ? 'reads' : undefined;
      return rewriteSection({ ...context, section }).map((line) => limitEffect(dropUnknown(line, source), part));
    }),
  ];
  const kept = all.flatMap(({ number, lines }) => lines.map((text) => ({ number, text })));
  if (kept[0]?.text === '') kept.shift();
  for (const { number, text } of kept) refusePlaceholder(source, number, text);
  return {
    text: kept.map(({ text }) => `${text}\n`).join(''),
    lineNumbers: kept.map(({ number }) => number),
    changes: foldOtherServices(all).flatMap(({ number, changes }) =>
      changes.map((change) => ({ at: shortPlace(source, number), ...change })),
    ),
  };
});

/** A shared HAProxy can have thousands of sections for other services. The last one that is named counts the rest. */
function foldOtherServices(lines: readonly NumberedLine[]): NumberedLine[] {
  const others = lines.filter(({ changes }) => changes[0]?.why === OTHER_SERVICE.why);
  const [last, ...folded] = others.slice(MOST_OTHER_SERVICES - 1);
  if (!last || folded.length === 0) return [...lines];
  const changes = last.changes.map((change) => ({ ...change, was: `${change.was} and ${folded.length} more` }));
  const hidden = new Set(folded);
  return lines.filter((line) => !hidden.has(line)).map((line) => (line === last ? { ...last, changes } : line));
}

/** A difference affects only the sessions that pass its section. */
function limitEffect(line: NumberedLine, part: Change['affects']): NumberedLine {
  const changes = line.changes.map(({ affects, ...change }): NumberedLine['changes'][number] => {
    if (!affects) return change;
    return part
      ? { name: change.was.replace(/,.*|^option /, '').replace(/ .*/, ''), ...change, affects: part }
      : { ...change, kind: 'unused' };
  });
  return { ...line, changes };
}

/** Leaves out a line that still has an unknown value, and notes one for which a default stands. */
function dropUnknown(line: NumberedLine, { unknown }: PlacedProxy['source']): NumberedLine {
  const replaced = unknown.get(line.number);
  if (!replaced) return line;
  const [lost, lines] = [
    line.lines.find((text) => text.includes('{{')),
    line.lines.filter((text) => !text.includes('{{')),
  ];
  const names = [...replaced, ...tokensOf(lost ?? '').slice(0, 1)];
  return { ...line, lines, changes: [...line.changes, ...names.map((was) => ({ was, ...UNKNOWN_VALUE }))] };
}

/** The lines of a section, with those of the `healthcheck` that it names in the place of its own check. */
function withCheckInline({ source: { sections }, section }: LineContext): ConfigLine[] {
  const [named] = checkScopeOf(section, sections);
  if (named?.kind !== 'healthcheck') return section.lines;
  return [...named.lines, ...section.lines.filter(({ words }) => !OF_CHECK.test(words.join(' ')))];
}

function hasSeveralChecks({ source: { sections }, section }: LineContext): boolean {
  const checks = serversOf(section, sections).map(({ options }) => checkIn(scopeOfCheck(section, sections, options)));
  return new Set(checks).size > 1;
}

function outsideSections(line: string, index: number): NumberedLine[] {
  const tokens = tokensOf(line);
  const [was] = tokens;
  if (was === undefined) return [];
  if (was.startsWith('.')) return [{ number: index + 1, lines: [tokens.join(' ')], changes: [] }];
  return [
    { number: index + 1, lines: [], changes: [{ was, name: was, ...leaveOut('it comes before the first section') }] },
  ];
}

function rewriteSection(context: LineContext): NumberedLine[] {
  const { source, plan, section } = context;
  const { kind, name, number, from } = section;
  const was = `${kind} ${name}`.trim();
  const reason = SECTIONS_LEFT_OUT[kind] ?? (plan.foreign.has(section) ? OTHER_SERVICE : undefined);
  if (reason) {
    // An ACL may name a list of users, and an `.if` may end in another section.
    const header = { number, lines: kind === 'userlist' ? ['', was] : [], changes: [{ was, ...reason }] };
    const directives = section.lines.filter(({ words }) => words[0]?.startsWith('.'));
    return [header, ...directives.map((line) => ({ number: line.number, ...rewriteLine(line, context) }))];
  }
  const own = plan.names.get(section) ?? name;
  const header =
    own === name && kind !== 'frontend'
      ? tokensOf(source.lines[number - 1] ?? '')
      : [kind, own, ...(from === undefined ? [] : ['from', from])];
  const reasons = [
    ...(own === name ? [] : [RENAMED]),
    ...(hasSeveralChecks(context) ? [ONE_CHECK] : []),
    ...unused(context),
  ];
  const inline = withCheckInline(context);
  const leftOut = linesLeftOut([...scopeOf(section, source.sections).slice(0, -1), { ...section, lines: inline }]);
  const body = inline.map((line): NumberedLine => {
    const why = leftOut.get(line.number);
    if (why) return { number: line.number, lines: [], changes: [{ was: keywordOf(line.words), ...why }] };
    const { lines, changes } = rewriteLine(line, context);
    return { number: line.number, lines: lines.map((text) => INDENT + text), changes };
  });
  return [{ number, lines: ['', header.join(' ')], changes: reasons.map((why) => ({ was, ...why })) }, ...body];
}

/** A note for a further port of the databases. */
function unused({ source: { sections, write, read, others }, plan, section }: LineContext): Reason[] {
  const back = boundPorts(section).length > 0 ? usualBackend(section, sections) : undefined;
  if (!back || !plan.servers.has(back) || section === write.front || section === read.front) return [];
  const ports =
    read === write && !others.some((one) => useOf(one) === 'read')
      ? `reads go to the port for writes, ${write.port}, since no other asks Patroni for replicas`
      : `writes go to port ${write.port}, reads to ${read.port}`;
  return [{ why: `not used by the test load: ${ports}`, kind: 'unused' }];
}
