import { armScript, firedScript, leaseScript, releaseScript } from '../scripts/guard.js';
import { lapseUnderGuard } from '../scripts/inject.js';
import type { ApiRequest } from '../../infra/remote/kube/api.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import type { DrillPods } from './pods.js';
import type { HostAction } from '../scripts/action.js';

/** What the faults on pods send. A run and a dry run both take it from here. */

/** With the pod's own grace period. `uid` keeps it from hitting a successor. A trial is the dry run of an eviction. */
export function removalRequest(by: 'deletion' | 'eviction' | 'trial', name: string, uid: string): ApiRequest {
  const deleteOptions = { preconditions: { uid }, ...(by === 'trial' && { dryRun: ['All'] }) };
  if (by === 'deletion') return { method: 'DELETE', path: `pods/${name}`, body: deleteOptions };
  const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions };
  return { method: 'POST', path: `pods/${name}/eviction${by === 'trial' ? '?dryRun=All' : ''}`, body };
}

/** Every pod can write to /dev/shm, and all its containers share it. */
export function guardFolder(tag: string): string {
  return `/dev/shm/patroni-chaos-${tag}`;
}

export function toolsContainer(tag: string): string {
  return `patroni-chaos-${tag.replaceAll('_', '-').toLowerCase()}`;
}

/** The container waits for its guard, and ends after it. On SIGTERM it lifts the rules first. */
const HOLD = `trap 'sh "$0/release"; exit' TERM
n=0; until [ -d "$0" ] || [ $n = 60 ]; do n=$((n + 1)); sleep 1; done
while [ -d "$0" ]; do sleep 1; done; sleep 3`;

export function toolsRequest(pod: string, image: string, tag: string): ApiRequest {
  const securityContext = { runAsUser: 0, runAsNonRoot: false, capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } };
  const container = {
    name: toolsContainer(tag),
    image,
    command: ['sh', '-c', HOLD, guardFolder(tag)],
    securityContext,
  };
  return {
    method: 'PATCH',
    path: `pods/${pod}/ephemeralcontainers`,
    body: { spec: { ephemeralContainers: [container] } },
  };
}

/** Each fault has a guard of its own, in the container in which its undo has to run. */
export function guardedIn(
  action: HostAction,
  tag: string,
): Record<'inject' | 'renew' | 'release', string> & Pick<HostAction, 'lapse'> {
  const guard = { folder: guardFolder(tag) };
  const renew = leaseScript(tag, guard);
  return {
    inject: [renew, armScript(tag, action.undo, guard), action.inject].join('\n'),
    renew,
    ...lapseUnderGuard(action, firedScript(tag, guard)),
    release: `${releaseScript(tag, guard)}\n${action.left}`,
  };
}

const REACHED = `
import socket, sys, threading
def attempt(host, port):
    try: socket.create_connection((host, int(port)), 1); print(host)
    except OSError: pass
for place in sys.argv[1:]: threading.Thread(target=attempt, args=place.split()).start()`;

/** Prints the addresses that take a connection. */
export function reachCommand(places: DrillPods['api']): string[] {
  return pythonCommand(REACHED, ...places.map(({ address, port }) => `${address} ${port}`));
}
