import { UsageError } from '../../../core/errors.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { after, scopeOf, sectionsOf, type ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import { checkScopeOf } from '../../../cluster/components/haproxy/health-check.js';
import type { Listener } from '../../../cluster/components/haproxy/listeners.js';
import { backendNamed, serversOf } from '../../../cluster/components/haproxy/servers.js';
import type { AssumedCondition } from '../../../cluster/components/haproxy/variables.js';
import { exactPlace, joinedText, shortPlace, type HaproxyFiles } from './files.js';
import type { HaproxySource } from './source.js';

/** What in a haproxy.cfg depends on the release that reads it. */

const HEALTHCHECK_SINCE = '3.4';
/** The lines that decide where a session goes, and when it ends. */
const OF_ROUTING = /^(option \S*(chk|-check)|(http|tcp)-check|(default-)?server|\w+_backend|bind|mode|timeout|type)\b/;

/** @throws UsageError `IMPORT_HAPROXY` for a `healthcheck` with which the user's HAProxy does not start. */
export function refuseUnknownSyntax(
  source: HaproxyFiles & Pick<HaproxySource, 'sections'>,
  release: string | undefined,
): void {
  const { sections } = source;
  const refuse = (line: number, message: string, hint: string, option: string): never => {
    throw new UsageError(`${exactPlace(source, line)}:1: ${message}`, {
      code: 'IMPORT_HAPROXY',
      hint,
      advises: [option],
    });
  };
  const checks = sections.filter(({ kind }) => kind === 'healthcheck');
  if (checks[0] && release !== undefined && !isSince(release, HEALTHCHECK_SINCE))
    refuse(
      checks[0].number,
      `expected HAProxy ${HEALTHCHECK_SINCE} or later for a healthcheck section, got ${release}`,
      'That release does not start with this file. Check --running.',
      '--running',
    );
  for (const { options, line } of sections.flatMap((one) => serversOf(one, sections))) {
    const name = after(options, 'healthcheck');
    if (name === undefined || checks.some((one) => one.name === name)) continue;
    const hint = 'If HAProxy reads more files, give --haproxy once for each.';
    refuse(line, `expected a section healthcheck ${name}, got none`, hint, '--haproxy');
  }
}

/** Returns the sections that decide where the sessions of a port go, with the backends that it may fall back to. */
export function listSections({ front, back, checked }: Listener, all: readonly ConfigSection[]): ConfigSection[] {
  const named = front.lines.flatMap(
    ({ words }) => (words[0]?.endsWith('_backend') && backendNamed(words[1], all)) || [],
  );
  return [...[front, back, checked, ...named].flatMap((one) => scopeOf(one, all)), ...checkScopeOf(checked, all)];
}

/** An assumption for each condition that nothing decides. */
export function assumedConditions(source: HaproxySource): Change[] {
  const lines = joinedText(source).split('\n');
  return source.assumed.map((condition) => {
    // Its arguments may be secrets.
    const names = new Set(lines[condition.line - 1]?.replace(/#.*/, '').match(/\b[a-z_]+(?=\()/g));
    const isOfRelease = [...names].some((name) => name.startsWith('version_'));
    const isOfBuild = [...names].some((name) => !/^(version_|str|defined)/.test(name));
    return {
      at: shortPlace(source, condition.line),
      was: `the condition ${[...names].join(', ')}`.trim(),
      why: `assumed: ${condition.isMet ? 'true' : 'false'}, as for Debian's HAProxy`,
      ...(bearsOnWrites(condition, source, lines)
        ? { kind: 'assumed', affects: 'way', name: '.if' }
        : { kind: 'unused' }),
      ...(!isOfBuild && { option: isOfRelease ? '--running haproxy=VERSION' : '--env-file FILE' }),
    };
  });
}

function bearsOnWrites({ line, lastLine }: AssumedCondition, source: HaproxySource, lines: readonly string[]): boolean {
  const way = listSections(source.write, source.sections);
  // The block's first lines belong to the section that it stands in.
  const [own, ...inside] = sectionsOf(['global', ...lines.slice(line, lastLine)].join('\n'));
  const around = source.sections.findLast(({ number }) => number < line);
  return (
    inside.some(({ kind, name }) => way.some((one) => one.kind === kind && one.name === name)) ||
    (way.some(({ number }) => number === around?.number) &&
      (own?.lines ?? []).some(({ words }) => OF_ROUTING.test(words.join(' '))))
  );
}
