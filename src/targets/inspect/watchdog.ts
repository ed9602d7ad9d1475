import { posix } from 'node:path';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText, type Mapping } from '../../cluster/components/patroni/values.js';
import { timeout } from '../../core/timeouts.js';
import { execute, type Remote } from '../../infra/remote/remote.js';
import { pathFromHost } from './running.js';
import type { HostProgram } from './survey.js';

/**
 * Prints the device that the process has open, or else `$3` unless its user is known not to get at it. Opening a device
 * would arm it, so `test` only asks for the permission.
 */
const FIND_DEVICE = `ls -l "/proc/$1/fd" 2>/dev/null | grep -om 1 '/dev/watchdog[0-9]*$' ||
if [ -e "$3" ] && ! runuser -u "$2" -- test ! -w "$3" 2>/dev/null; then echo "$3"; fi`;

/**
 * The watchdog that a Patroni arms while it leads; undefined if it has none. Only reads.
 * @param values Its configuration. Patroni takes a mode that it does not know for `off` (patroni/watchdog/base.py).
 */
export async function findWatchdog(
  remote: Remote,
  program: HostProgram,
  values: Mapping = {},
): Promise<string | undefined> {
  const { pid, user, directory, enclosure } = program;
  const setting = (key: string): string => scalarText(valueAt(values, ['watchdog', key]));
  const isWanted = /^(required?|auto(matic)?|)$/i.test(setting('mode'));
  const device = isWanted ? posix.resolve(directory || '/', setting('device') || '/dev/watchdog') : '';
  // The host does not know the user of an enclosed program, so a device that was passed to it counts.
  const asked = [enclosure ? 'root' : user, device && pathFromHost(program, device)];
  const command = ['sh', '-c', FIND_DEVICE, 'sh', String(pid), ...asked];
  const printed = await execute(remote, command, { title: 'the search for a watchdog', timeoutMs: timeout('step') });
  return printed.split('\n').find((line) => line !== '' && (line === asked[1] || /^\/dev\/watchdog\d*$/.test(line)));
}
