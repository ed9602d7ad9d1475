import { EnvironmentError } from '../../core/errors.js';
import { sleep } from '../../core/wait.js';
import { connectionTo } from '../../infra/remote/ssh/connection.js';
import type { Host } from '../inspect/connect.js';

const REMEDY =
  'Set `AllowTcpForwarding local` for this login in sshd_config, and see that no `DisableForwarding`, `PermitOpen` ' +
  'or `restrict` in authorized_keys applies.';
/** ssh logs a refusal just before it closes the connection, but the two may reach us in either order. */
const LOG_MS = 100;

function describeRefusal(hosts: readonly Pick<Host, 'name' | 'ref'>[]): string | undefined {
  const refusing = hosts.filter(({ ref }) => ref.via === 'ssh' && connectionTo(ref).forbidsTunnels);
  if (refusing.length === 0) return undefined;
  const names = refusing.map(({ name }) => name).join(', ');
  return `sshd on ${names} forbids TCP forwarding, so the harness cannot reach all ports there`;
}

/** A remark for a cluster that was found although sshd refused a tunnel: a proxy or the DCS may be missing. */
export function describeForwarding(hosts: readonly Pick<Host, 'name' | 'ref'>[]): string[] {
  const refusal = describeRefusal(hosts);
  return refusal === undefined ? [] : [`${refusal}. ${REMEDY.slice(0, -1)}`];
}

/** The error to report for a search that failed. A refused tunnel looks like a program that does not answer. */
export async function blameForwarding(error: unknown, hosts: readonly Pick<Host, 'name' | 'ref'>[]): Promise<unknown> {
  if (!(error instanceof EnvironmentError)) return error;
  await sleep(LOG_MS);
  const refusal = describeRefusal(hosts);
  if (refusal === undefined) return error;
  const message = error.code === 'CLUSTER_UNHEALTHY' ? refusal : `${refusal}: ${error.message}`;
  return new EnvironmentError(message, { code: 'NO_FORWARDING', hint: REMEDY, cause: error });
}
