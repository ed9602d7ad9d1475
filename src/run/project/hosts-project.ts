import { ChaosError, UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { describeVirtualIps } from '../../scenario/faults/on-host/side-effects.js';
import type { SshOptions } from '../../targets/inspect/connect.js';
import { readDsn } from '../../targets/compose/dsn.js';
import { parseMap } from '../../targets/compose/map-option.js';
import { awaitProxies, type FoundProject } from '../../targets/compose/project.js';
import { ROUTE_NOT_READY } from '../../targets/compose/proxy.js';
import { findOnHosts, type NamedHosts } from '../../targets/ssh/find.js';
import { stackOfProject, type ComposeOptions, type OpenProject } from './compose-project.js';
import { restoreProjects } from './restore-projects.js';
import type { KubeOptions } from '../../infra/remote/kube/kubectl.js';
import type { NodeRef } from '../../infra/remote/remote.js';

/** The options of `run` and `campaign` for a cluster on real hosts or on Kubernetes. */
export interface HostsOptions extends SshOptions, KubeOptions {
  /** The names after `--allow-faults`. */
  allowFaultsOn?: readonly string[] | undefined;
  powerOff?: string | undefined;
  powerOn?: string | undefined;
  toolsImage?: string | undefined;
  dryRun?: boolean | undefined;
}

/** What a cluster may be for a while after a drill. */
const PASSING = ['CLUSTER_UNHEALTHY', 'MEMBER_NOT_NAMED', 'HOST_UNREACHABLE', ROUTE_NOT_READY];

/** @throws UsageError for options that contradict each other, and as parseMap and readDsn. */
export function nameHosts(options: ComposeOptions): NamedHosts {
  const { ssh = [], sshConfig, allowFaultsOn: consent = [], powerOff: off, powerOn: on, map = [], dsn } = options;
  const power = off === undefined || on === undefined ? undefined : { off, on };
  if ((off ?? on) !== undefined && !(power?.off.includes('{host}') && power.on.includes('{host}'))) {
    throw new UsageError('expected both --power-off and --power-on, each with {host} for the name of the host');
  }
  const mappings = parseMap(map);
  if (mappings.some(({ what }) => what !== 'write' && what !== 'read')) {
    throw new UsageError(
      'expected only --map write= and read= with --ssh or --kube: the rest is found by its processes',
      {
        code: 'MAP',
      },
    );
  }
  const { login, shown } = dsn === undefined ? {} : readDsn(dsn);
  // A power command may hold a password, so a report only says that there was one.
  const given = [
    ['--ssh', ssh.join(',') || undefined],
    ['--ssh-config', sshConfig],
    ...map.map((word) => ['--map', word]),
    ['--dsn', shown],
    ['--allow-faults', consent.join(',') || undefined],
  ].flatMap(([flag, value]) => (value === undefined ? [] : `${flag} ${shellQuoted(value)}`));
  const powered = power ? ['--power-off "$POWER_OFF" --power-on "$POWER_ON"'] : [];
  return { ssh, sshConfig, consent, power, login, map: mappings, options: [...given, ...powered].join(' ') };
}

/**
 * Finds the cluster on the named hosts, after undoing what killed runs left on them.
 * @throws UsageError `NOT_ALLOWED` unless `--allow-faults` has its name; and as findOnHosts.
 */
export async function openHostsProject(
  options: ComposeOptions,
  { log, signal }: { log: (line: string) => void; signal: AbortSignal },
): Promise<OpenProject> {
  const named = nameHosts(options);
  const isNamed = ({ id }: NodeRef): boolean => named.ssh?.includes(id) ?? false;
  const { lines } = await restoreProjects(undefined, () => true, { all: false, isNamed });
  lines.forEach(log);
  const awaitWhole = (): Promise<FoundProject> => awaitHealthy(() => findOnHosts(named), signal);
  const withProxies = (found: FoundProject): Promise<FoundProject> =>
    awaitProxies(found, async () => ({ done: true, value: await findOnHosts(named) }), signal);
  // Only what we have broken ourselves is waited for.
  const seen = await (lines.length > 0 ? awaitWhole() : findOnHosts(named));
  requireConsent(seen.scope, named.consent);
  const first = await withProxies(seen);
  log(`cluster ${first.scope}: ${first.lines.join(', ')}`);
  for (const note of first.routeNotes ?? []) log(note);
  const others = new Set(first.drill?.hosts.flatMap((host) => [...host.others.inDcs, ...host.others.onHost]));
  if (others.size > 0) log(`its DCS or hosts also serve ${[...others].join(', ')}`);
  for (const note of describeVirtualIps(first.drill)) log(`in any drill, ${note}`);
  const unused = [first];
  const find = async (): Promise<FoundProject> => unused.pop() ?? withProxies(await awaitWhole());
  return { find, stack: stackOfProject(first), close: () => Promise.resolve() };
}

/** Looks until the cluster has recovered from a drill. @throws as `find`, and at the deadline. */
export async function awaitHealthy(find: () => Promise<FoundProject>, signal: AbortSignal): Promise<FoundProject> {
  const look = async (): Promise<Seen<FoundProject | ChaosError>> => {
    try {
      return { done: true, value: await find() };
    } catch (error) {
      if (error instanceof ChaosError && !PASSING.includes(error.code)) return { done: true, value: error };
      throw error;
    }
  };
  const what = 'the cluster to be healthy again';
  const found = await waitFor(look, { what, timeoutMs: timeout('recovered'), intervalMs: 1000, signal });
  if (found instanceof ChaosError) throw found;
  return found;
}

function requireConsent(scope: string, consent: readonly string[]): void {
  if (consent.includes(scope)) return;
  throw new UsageError(`expected the name of the cluster as consent to break it, got ${consent.join(',') || 'none'}`, {
    code: 'NOT_ALLOWED',
    hint: `These hosts run ${scope}. A drill stops it, and can lose its latest writes. See what it would do with --dry-run, then add --allow-faults ${shellQuoted(scope)}.`,
  });
}
