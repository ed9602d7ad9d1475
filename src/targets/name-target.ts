import type { FoundProject, NamedTarget, Target, TargetOptions, ClusterFinder } from './shared/target.js';
import { readDsn } from './shared/dsn.js';
import { readVia } from './shared/via.js';
import { parseMap } from './shared/map-option.js';
import { namesPlace, NO_CONSENT, refuseIdleOptions } from './place.js';
import { formatFlags } from '../core/shell.js';

/**
 * The user's cluster that the options name; undefined where runs get stacks of our own. Asks nothing of it yet.
 * The `rows` of these options check them at once; without rows that happens at the first use, which also loads the
 * targets.
 * @throws UsageError for options that mean nothing without such a cluster, and for bad ones.
 */
export function nameTarget(options: TargetOptions, rows: readonly Target[] = []): NamedTarget | undefined {
  refuseIdleOptions(options, 'break');
  if (!namesPlace(options)) return undefined;
  const { login, shown } = options.dsn === undefined ? {} : readDsn(options.dsn);
  const { allowFaultsOn: consent = [], map = [] } = options;
  const way = readVia(options.via ?? [], { map: parseMap(map), login });
  const printed = { ...options, dsn: shown };
  const given = { options: wordsOf({ ...printed, ...NO_CONSENT }), consent, login, ...way };
  for (const row of rows) row.name(options, given);
  const chosen = async (): Promise<ClusterFinder> => {
    const { chooseRow } = await import('./registry.js');
    return (await chooseRow(options)).name(options, given);
  };
  return {
    options: wordsOf(printed),
    find: async (signal) => preflight(await (await chosen()).find(signal)),
    open: async (context) => {
      const opened = await (await chosen()).open(context);
      return { ...opened, find: async () => preflight(await opened.find()) };
    },
  };
}

/** Every plan and every run on a user's cluster begins with `find`, whatever its command and its target. */
async function preflight(found: FoundProject): Promise<FoundProject> {
  return (await import('./shared/preflight.js')).requireSafeTables(found);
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
