import { isHaproxy } from '../../cluster/topology/programs/program.js';
import { exactPlace } from '../programs/haproxy/files.js';
import { findInstances } from '../programs/haproxy/load.js';
import { dropEnvironmentLines } from '../../cluster/source/host-facts.js';
import { UsageError } from '../../core/errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { parseStack } from '../../scenario/file/stack-file.js';
import type { ImportedStack, Sources } from './import-stack.js';
import { nameNodes, renderStack } from './write-stack.js';

/**
 * Checks an imported stack as a stack file is checked. The user has not seen that text, so problems name their files.
 * @throws UsageError `STACK_INVALID`
 */
export async function parseImported(imported: ImportedStack, sources: Sources): Promise<Scenario['stack']> {
  const text = renderStack(imported, 'import');
  try {
    // The text leaves out the names that are addresses.
    const nodeNames = nameNodes(imported);
    return { ...(await parseStack(text, '')), ...(nodeNames && { nodeNames }) };
  } catch (error) {
    if (!(error instanceof UsageError) || error.code !== 'STACK_INVALID') throw error;
    const problems = [...error.message.matchAll(/^:(\d+):\d+: (.*)/gm)].map(([, line, whole = '']) => {
      // A problem with HAProxy's file quotes all of it.
      const message = whole.replace(/, got ".*\\n"$/, '');
      const place = placeOf(text.split('\n').slice(0, Number(line)), message, imported, sources);
      return `${place}: ${withOwnNames(message)}`;
    });
    const all = [...new Set(problems)].join('\n');
    throw new UsageError(dropEnvironmentLines(all), { code: error.code });
  }
}

/** `lines` are those of the stack file up to the problem. */
function placeOf(lines: readonly string[], message: string, imported: ImportedStack, sources: Sources): string {
  const keyOf = (line = ''): string => /[\w.]+/.exec(line)?.[0] ?? '';
  const key = message.includes('safety_margin') ? 'safety_margin' : keyOf(lines.at(-1));
  const part = keyOf(lines.findLast((line) => /^\w/.test(line)));
  if (isHaproxy(part) || /\(haproxy\w+\)$/.test(message)) return placeInHaproxy(message, imported);
  const variable = imported.source.launches
    .flatMap(({ env }) => env)
    .findLast(({ name }) => name === withOwnNames(key));
  if (variable) return `${variable.file}:${variable.line}:1`;
  const names = [withOwnNames(key), ...(withOwnNames(message).match(/\w+/g) ?? [])];
  const origins = names.flatMap((name) => imported.origins.filter(({ setting }) => `.${setting}`.endsWith(`.${name}`)));
  return `${origins[0]?.at ?? [sources.patroni, sources.showConfig].flat().find(Boolean) ?? 'GET /config'}: ${names[0]}`;
}

function placeInHaproxy(message: string, imported: ImportedStack): string {
  const [, value = '\n', setting = ''] = /got (?:[A-Z]+ )?(.*) \((\w+)\)$/.exec(message) ?? [];
  const keyword = withOwnNames(setting);
  const lines = findInstances(imported.deployment.haproxy).flatMap(({ config: { placed } }) =>
    placed
      ? placed.source.sections.flatMap((one) => one.lines.map((line) => ({ ...line, source: placed.source })))
      : [],
  );
  const [found = lines[0]] = [`${keyword} ${value}`, ` ${keyword} `, value].flatMap((text) =>
    lines.filter(({ words }) => ` ${words.join(' ')}`.includes(text)),
  );
  return `${found ? exactPlace(found.source, found.number) : 'haproxy.cfg'}:1`;
}

const OWN_NAMES: Readonly<Record<string, string>> = {
  etcdHeartbeatMs: 'ETCD_HEARTBEAT_INTERVAL',
  etcdElectionMs: 'ETCD_ELECTION_TIMEOUT',
  basebackupMaxRate: 'max-rate',
  haproxyRwCheck: 'option httpchk',
  haproxyRoCheck: 'option httpchk',
};

/** Replaces the names of the stack's settings by those in the programs' own files: loopWait is loop_wait. */
function withOwnNames(text: string): string {
  return text.replaceAll(/\b[a-z]+([A-Z][a-z]+)+\b/g, (name) => {
    const words = name.replace(/^haproxy(R[wo])?/, '').split(/(?=[A-Z])/);
    return OWN_NAMES[name] ?? words.join(name.startsWith('haproxy') ? ' ' : '_').toLowerCase();
  });
}
