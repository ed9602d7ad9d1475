import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../core/errors.js';
import { findOnHosts, type NamedHosts } from './find.js';
import type { Target, FoundProject, TargetOptions, GivenAccess } from '../shared/target.js';
import { openHosts, refsOf, type Host, type SshOptions } from '../inspect/connect.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import { openRemote } from '../shared/open.js';
import { remoteOfHost, UNDO_ON_HOSTS } from './effects.js';
import { requireOnlyRoutes } from '../shared/map-option.js';

/** Hosts that the user's own `ssh` reaches, on which systemd runs the programs. */
export const sshTarget = targetOnHosts(openHosts);

/** A target whose hosts and programs `open` finds. */
export function targetOnHosts(open: (options: SshOptions) => Promise<Host[]>): Target {
  return {
    option: 'ssh',
    openHosts: open,
    name: (options, given) => {
      const named = nameHosts(options, given);
      const find = (): Promise<FoundProject> => findOnHosts(named, open);
      // With another configuration of ssh, the same name can lead to another cluster.
      const isNamed = (ref: NodeRef): boolean => refsOf(options).some((own) => isDeepStrictEqual(own, ref));
      return { find, open: (context) => openRemote({ find, isNamed }, context) };
    },
    remoteOf: remoteOfHost,
    undoKinds: UNDO_ON_HOSTS,
  };
}

/** @throws UsageError for options that contradict each other. */
function nameHosts({ ssh, sshConfig, powerOff: off, powerOn: on }: TargetOptions, given: GivenAccess): NamedHosts {
  const power = off === undefined || on === undefined ? undefined : { off, on };
  if ((off ?? on) !== undefined && !(power?.off.includes('{host}') && power.on.includes('{host}'))) {
    throw new UsageError('expected both --power-off and --power-on, each with {host} for the name of the host');
  }
  requireOnlyRoutes(given.map);
  return { ...given, ssh, sshConfig, power };
}
