import { PassThrough } from 'node:stream';
import type { Clock } from '../../../core/clock.js';
import { sleep } from '../../../core/wait.js';
import type { RecordEvent } from '../../../history/events.js';
import type { RemoteOf } from '../../../infra/remote/remote.js';
import type { UsersWay } from '../cluster.js';
import type { Observer } from '../observer.js';

const LISTED = 'listed';
/** Prints the addresses of a host, and then each change, until its input closes. */
export const FOLLOW_ADDRESSES = [
  'sh',
  '-c',
  `exec 3<&0
ip -o monitor address & pid=$!
(cat <&3; kill "$pid") >/dev/null 2>&1 &
ip -o address show && echo ${LISTED}; wait "$pid"`,
];
const ADDRESS = /^(Deleted )?\d+: \S+\s+inet6? ([\da-f.:]+)/;
/** A line is dated when it arrives. */
const UNCERTAINTY_MS = 100;
const AGAIN_MS = 1000;

/** Records which hosts of a user's cluster have its virtual IPs. The kernel tells, whichever program moves them. */
export function observeHolders(
  remoteOf: RemoteOf,
  virtualIps: UsersWay['virtualIps'],
  { clock, record }: { clock: Pick<Clock, 'now'>; record: RecordEvent },
): Observer {
  const over = new AbortController();
  const { signal } = over;
  const addresses = virtualIps.map(({ address }) => address);
  const hosts = new Map(virtualIps.flatMap((one) => one.hosts).map(({ name, ref }) => [name, ref]));
  const following = [...hosts].map(async ([node, ref]) => {
    const had = new Set<string>();
    const see = (address: string, held: boolean): void => {
      // A host that has died and booted may have it again, without having said that it left.
      if (!addresses.includes(address) || (!held && !had.delete(address))) return;
      if (held) had.add(address);
      record({ kind: 'vip', t: clock.now(), unc: UNCERTAINTY_MS, src: 'ip-address', node, address, held });
    };
    while (!signal.aborted) {
      const onOutput = readerOf(see, [...had]);
      await remoteOf(ref)
        .exec(FOLLOW_ADDRESSES, { stdin: new PassThrough(), signal, onOutput })
        .catch(() => undefined);
      await sleep(AGAIN_MS, signal).catch(() => undefined);
    }
  });
  return {
    stop: async () => {
      over.abort();
      await Promise.all(following);
    },
  };
}

/** Reads one run of the command. `former` are the addresses that the host had when the last one broke off. */
function readerOf(see: (address: string, held: boolean) => void, former: readonly string[]) {
  const missing = new Set(former);
  let rest = '';
  return (output: string, from: string): void => {
    if (from !== 'stdout') return;
    const lines = (rest + output).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      if (line === LISTED) for (const address of missing) see(address, false);
      const [, deleted, address] = ADDRESS.exec(line) ?? [];
      if (address === undefined) continue;
      missing.delete(address);
      see(address, deleted === undefined);
    }
  };
}
