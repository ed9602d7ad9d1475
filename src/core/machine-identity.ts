import { spawnSync } from 'node:child_process';
import { hostname } from 'node:os';
import { timeout } from './timeouts.js';

let hardwareId: string | undefined;

/**
 * Returns a name that tells this machine from others. macOS takes a new host name from each network, so a Mac is known
 * by its hardware. Linux's machine-id would not do: cloned virtual machines share it.
 */
export function identifyMachine(): string {
  if (process.platform !== 'darwin') return hostname();
  hardwareId ??= readHardwareId();
  return hardwareId || hostname();
}

function readHardwareId(): string {
  const env = { PATH: `${process.env['PATH']}:/usr/sbin` };
  const options = { encoding: 'utf8', timeout: timeout('answer'), env } as const;
  const { status, stdout } = spawnSync('ioreg', ['-rd1', '-c', 'IOPlatformExpertDevice'], options);
  return status === 0 ? (/"IOPlatformUUID" = "([^"]+)"/.exec(stdout)?.[1] ?? '') : '';
}
