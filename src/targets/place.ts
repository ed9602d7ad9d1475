import { basename } from 'node:path';
import { UsageError } from '../core/errors.js';
import type { TargetOptions } from './shared/target.js';

/** The options that name a running cluster. The targets and their drivers load only once one is named. */

/** Consent holds for one command, so what is stored has none of these options. */
export const NO_CONSENT = { allowFaults: undefined, allowFaultsOn: undefined, allowCommands: undefined };

export function namesPlace({ ssh, kube, compose }: TargetOptions): boolean {
  return (ssh ?? kube ?? compose) !== undefined;
}

/** The hosts, pods or compose file that the options name, as a report shows them. */
export function namesOfPlace({ ssh = [], kube, compose }: TargetOptions): string[] {
  return [...ssh, kube ?? [], compose === undefined ? [] : basename(compose)].flat();
}

/** Adds a Compose project as a source of files. Hosts and pods are one by their own options. */
export function addProjectSource<Options extends TargetOptions>(options: Options): Options {
  return { runningProject: options.compose, ...options };
}

/** The options with what they leave to this moment fixed, since kubectl's current context may be another one later. */
export async function pinPlace<Options extends TargetOptions>(options: Options): Promise<Options> {
  if (!namesPlace(options)) return options;
  const { rowsFor } = await import('./registry.js');
  return { ...options, ...(await rowsFor(options).at(-1)?.pin?.(options)) };
}

/** @throws UsageError `NO_COMPOSE_FILE` for options that mean nothing without `--compose`. */
export function refuseIdleOptions(options: TargetOptions, use: 'read' | 'break'): void {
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
    // Where a cluster is only read, `--via` chooses among the ports of its files.
    '--via': use === 'read' ? undefined : via,
    '--dsn': dsn,
    '--allow-faults': allowFaults || undefined,
  });
  const [option] = given.find(([, value]) => value !== undefined) ?? [];
  if (option === undefined) return;
  throw new UsageError(`expected --compose FILE with ${option}: the built-in stacks do not need it`, {
    code: 'NO_COMPOSE_FILE',
  });
}
