import { filled } from '../programs/patroni/settings.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { withHostFacts } from '../../cluster/source/host-facts.js';
import { type LoadedDeployment } from '../load.js';
import { PROGRAM_KINDS } from '../registry.js';
import { Findings } from '../../cluster/source/section.js';
import type { Source } from '../../cluster/source/source.js';
import { overruledVersions, unusedOfEnv } from '../unused-inputs.js';
import { withEtcdOfTwin } from '../versions.js';
import { HOST_GUESSES, markRoutine, type Change } from '../../cluster/topology/changes.js';
import type { Layout } from '../../cluster/topology/layout.js';
import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';

export type StackInput = NonNullable<ScenarioInput['stack']>;

/** Settings that no profile fits better than Patroni's own defaults. */
const PROFILE = 'production';

/** Returns the stack of a deployment's twin, with all of its differences. @throws UsageError */
export function deriveTwin(source: Source, deployment: LoadedDeployment, findings: Findings): StackInput {
  const parts = PROGRAM_KINDS.map(({ translate }) => translate(deployment, findings));
  findings.refuseProblems();
  const { hosts, given } = source;
  const { parsed, nodes, etcd } = deployment;
  const texts = [
    parsed.patroni.texts,
    parsed.virtualIp.texts,
    parsed.haproxy.proxies.flatMap(({ launch }) => launch.files),
    parsed.pgbouncer,
  ].flat();
  const found = [
    ...unusedOfEnv(given.envFiles, parsed.patroni.envOfNodes, texts),
    ...overruledVersions(given.releases, nodes.releases),
    ...[...source.differences, ...findings.changes].filter((change) => !isAnswered(change, source)),
  ];
  const keys = Object.assign(
    {},
    ...parts.map(({ settings: _settings, programs: _programs, ...own }) => own),
  ) as StackInput;
  const proxies = readProxyRestarts(deployment);
  return {
    topology: nodes.topology.name,
    profile: PROFILE,
    ...(etcd.hasOwnFiles ? withEtcdOfTwin(nodes.packages) : nodes.packages),
    ...filled({ settings: Object.assign({}, ...parts.map(({ settings }) => settings)) as SettingOverrides }),
    ...keys,
    ...(keys.layout && proxies && { layout: { ...keys.layout, proxies } }),
    programs: parts.flatMap(({ programs = [] }) => programs),
    changes: sortDifferences(hosts ? withHostFacts(found, hosts) : found),
  };
}

function isAnswered({ guess }: Change, { stated }: Source): boolean {
  return guess === 'route' || guess === 'entry'
    ? !!stated?.writes
    : !!stated?.hosts && HOST_GUESSES.some((one) => one === guess);
}

/** For each proxy whose units or Compose services say so: whether all of its instances are restarted, and when. */
function readProxyRestarts(deployment: LoadedDeployment): Layout['proxies'] {
  const known = PROXY_NAMES.flatMap((name) => {
    const launches = deployment[name].instances.map(({ launch }) => launch);
    const delaysMs = launches.map(({ restartDelayMs }) => restartDelayMs);
    const isRestarted = launches.length > 0 && delaysMs.every((ms) => ms !== undefined);
    if (!isRestarted && !launches.some(({ staysDown }) => staysDown)) return [];
    const delay = isRestarted && { restartDelayMs: Math.round(Math.max(...delaysMs)) };
    return [[name, { count: launches.length, isRestarted, ...delay }] as const];
  });
  return known.length > 0 ? Object.fromEntries(known) : undefined;
}

/** Each difference once: first those that can change a result, then assumptions, then routine ones. */
function sortDifferences(changes: readonly Change[]): Change[] {
  const rank = ({ routine, at }: Change): number => (routine ? 2 : Number(at === 'not known'));
  const distinct = new Map(changes.map(markRoutine).map((change) => [JSON.stringify(change), change]));
  return [...distinct.values()].toSorted((a, b) => rank(a) - rank(b));
}
