import type { PublishedPort } from '../../cluster/components/cluster.js';
import type { ProgramName } from '../../cluster/components/host.js';
import type { NodeRef, Remote } from '../../infra/remote/remote.js';
import { seenBy, type Host } from '../inspect/connect.js';
import { programsNamed } from '../inspect/running.js';
import { findVirtualIps } from '../inspect/virtual-ips.js';
import { readHaproxy, type RunningHaproxy } from './haproxy-file.js';

/** A container or a host, which may have a proxy; or an address that is no such place's own. */
export interface Place {
  service: string;
  ref: NodeRef;
  ip: string;
  /** All that it has now. */
  addresses?: readonly string[];
  /** Those that its programs may give it. */
  virtualIps?: readonly string[];
  /** Of an address: the places that may have it, and the one that has it now. */
  address?: { carriers: readonly Place[]; holder: Place | undefined };
  programs: ReadonlySet<ProgramName>;
  /** The ports to try, given the usual ones of proxies and those of its HAProxy. */
  ports(usual: readonly number[], ofHaproxy: readonly number[]): number[];
  reach(port: number): Promise<PublishedPort | null>;
  readHaproxy(): Promise<RunningHaproxy | null>;
  /** Runs a command where its HAProxy runs. Absent where none does. */
  execAtHaproxy?: Remote['exec'] | undefined;
}

/** A host as the search for routes knows it. Each target says which of its ports may be tried, and how. Only reads. */
export async function placeOf(host: Host, { ports, reach }: Pick<Place, 'ports' | 'reach'>): Promise<Place> {
  const readable = host.lacksShell ? [] : host.programs;
  const virtualIps = await Promise.all(readable.map((one) => findVirtualIps(seenBy(host, one).remote, one)));
  const [haproxy] = programsNamed(host, 'haproxy');
  let reading: Promise<RunningHaproxy | null> | undefined;
  return {
    service: host.name,
    ref: host.ref,
    ip: host.login.serverAddress,
    addresses: host.addresses,
    virtualIps: virtualIps.flatMap((some = []) => some),
    programs: new Set(host.programs.map(({ name }) => name)),
    ports,
    reach,
    readHaproxy: async () => (haproxy ? (reading ??= readHaproxy(host, haproxy).catch(() => null)) : null),
    execAtHaproxy: haproxy && ((argv, options) => seenBy(host, haproxy).remote.exec(argv, options)),
  };
}
