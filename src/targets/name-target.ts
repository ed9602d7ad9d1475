import { basename } from 'node:path';
import { UsageError } from '../core/errors.js';
import type { NamedTarget, Target, TargetOptions, ClusterFinder } from './shared/target.js';
import { readDsn } from './shared/dsn.js';
import { readVia } from './shared/via.js';
import { withPresentNames } from './shared/dcs-users.js';
import { parseMap } from './shared/map-option.js';
import type { ReadOptions } from './import/hosts/read-hosts.js';
import type { HostFacts } from '../cluster/deployment/host-facts.js';
import { TARGETS } from './registry.js';
import { formatFlags } from '../core/shell.js';

export { readWal } from './ssh/read-wal.js';

/** Consent holds for one command, so what is stored has none of these options. */
export const NO_CONSENT = { allowFaults: undefined, allowFaultsOn: undefined, allowCommands: undefined };

/**
 * The user's cluster that the options name; undefined where runs get stacks of our own. Asks nothing of it yet.
 * A command that `read`s gets no target that can be read instead.
 * @throws UsageError for options that mean nothing without such a cluster, and for bad ones.
 */
export function nameTarget(options: TargetOptions, use: 'read' | 'break' = 'break'): NamedTarget | undefined {
  // Where a cluster is only read, `--via` chooses among the ports of its files.
  refuseIdleOptions(use === 'read' ? { ...options, via: undefined } : options);
  const rows = rowsFor(options).filter(({ read }) => use === 'break' || !read);
  if (rows.length === 0) return undefined;
  const { login, shown } = options.dsn === undefined ? {} : readDsn(options.dsn);
  const { allowFaultsOn = [], map = [] } = options;
  const consent = withPresentNames(allowFaultsOn);
  const way = readVia(options.via ?? [], { map: parseMap(map), login });
  const printed = { ...options, dsn: shown };
  const given = { options: wordsOf({ ...printed, ...NO_CONSENT }), consent, login, ...way };
  for (const row of rows) row.name(options, given);
  const chosen = async (): Promise<ClusterFinder> => (await chooseRow(options)).name(options, given);
  return {
    options: wordsOf(printed),
    find: async (signal) => (await chosen()).find(signal),
    open: async (context) => (await chosen()).open(context),
  };
}

/** What is in force on the hosts or pods that the options name; undefined if they name none. Only reads. */
export async function readTarget(options: ReadOptions): Promise<HostFacts | undefined> {
  if (rowsFor(options).length > 0) return (await chooseRow(options)).read?.(options);
  if ((options.cluster ?? options.sshConfig) === undefined) return undefined;
  throw new UsageError('expected --ssh with --cluster and --ssh-config, got no hosts');
}

/** The hosts, pods or compose file that the options name, as a report shows them. */
export function namesOfPlace({ ssh = [], kube, compose }: TargetOptions): string[] {
  return [...ssh, kube ?? [], compose === undefined ? [] : basename(compose)].flat();
}

/** The options with what they leave to this moment fixed, since kubectl's current context may be another one later. */
export async function pinPlace<Options extends TargetOptions>(options: Options): Promise<Options> {
  return { ...options, ...(await rowsFor(options).at(-1)?.pin?.(options)) };
}

function rowsFor(options: TargetOptions): Target[] {
  return TARGETS.filter(({ option }) => options[option] !== undefined);
}

async function chooseRow(options: TargetOptions): Promise<Target> {
  for (const row of rowsFor(options)) if ((await row.recognises?.(options)) ?? true) return row;
  throw new Error('no target takes these options');
}

function wordsOf(options: TargetOptions): string {
  const { kube, context, kubeconfig, toolsImage, ssh, sshConfig, compose, map, via, dsn, allowFaultsOn } = options;
  const place = { kube, context, kubeconfig, toolsImage, ssh: ssh?.join(), sshConfig, compose };
  const names = allowFaultsOn?.join();
  // With --compose, `run` would take one plain name for that of a scenario.
  const allowFaults =
    compose === undefined || /[,:]/.test(names ?? '') ? names : names !== undefined || options.allowFaults;
  const allowCommands = compose !== undefined && options.allowCommands;
  // A power command may hold a password, so a report only says that there was one.
  const power = options.powerOff === undefined ? '' : ' --power-off "$POWER_OFF" --power-on "$POWER_ON"';
  return formatFlags({ ...place, map, via, dsn, allowFaults, allowCommands }) + power;
}

/** @throws UsageError `NO_COMPOSE_FILE` for options that mean nothing without `--compose`. */
function refuseIdleOptions(options: TargetOptions): void {
  const { compose, ssh, map, via, dsn, allowFaults = false, sshConfig, powerOff, powerOn, dryRun } = options;
  if ((ssh ?? options.kube) !== undefined) return;
  const ofHosts = { '--ssh-config': sshConfig, '--power-off': powerOff, '--power-on': powerOn, '--dry-run': dryRun };
  const [flag] = Object.entries(ofHosts).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined)
    throw new UsageError(`expected --ssh HOSTS${flag === '--dry-run' ? ' or --kube' : ''} with ${flag}`, {
      code: 'NO_HOSTS',
    });
  if (compose !== undefined) return;
  const given = Object.entries({
    '--map': map,
    '--via': via,
    '--dsn': dsn,
    '--allow-faults': allowFaults || undefined,
  });
  const [option] = given.find(([, value]) => value !== undefined) ?? [];
  if (option === undefined) return;
  throw new UsageError(`expected --compose FILE with ${option}: stacks of our own do not need it`, {
    code: 'NO_COMPOSE_FILE',
  });
}
