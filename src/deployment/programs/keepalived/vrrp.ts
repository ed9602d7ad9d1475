import type { Track, VrrpInstance } from '../../../cluster/components/keepalived/config-file.js';
import type { Instance } from '../../deployment.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import type { KeepalivedConfig } from './load.js';
import { addressStandIn, hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isSameHost, type WayKeys } from '../../../cluster/topology/programs/way.js';
import { VIRTUAL_IP } from '../../hop.js';

/** VRRP's election as keepalived holds it. Source: vrrp.c of 2.3.3. */

/** One host's instance for the applications' address. */
export interface Router extends VrrpInstance, Pick<KeepalivedConfig, 'checks'> {
  host: string;
  hasAddress: boolean;
}

/** A router that takes part in the election, with its weights added. */
export interface Candidate {
  router: Router;
  priority: number;
}

const OWNER = 255;

/** A host drops the adverts in which one of these differs from its own. */
const SHARED = [
  ['virtual_router_id', 'routerId'],
  ['vrrp_version', 'version'],
  ['auth_type', 'authType'],
  ['auth_pass', 'authPass'],
  ['mcast_dst_ip', 'group'],
  ['advert_int', 'advertMs'],
] as const;

/** Whether an instance has the applications' address. */
export function holdsAddress({ addresses }: VrrpInstance): boolean {
  return addresses.some(({ value }) => value === addressStandIn(VIRTUAL_IP));
}

/** Returns each host's instance for the applications' address. If none names it, each host's first one counts. */
export function listRouters(all: readonly Instance<KeepalivedConfig>[]): Router[] {
  const model = all.flatMap(({ config }) => config.instances).find(holdsAddress);
  return all.flatMap(({ host, config: { instances, checks } }) => {
    const own =
      instances.find(holdsAddress) ?? instances.find(({ routerId }) => routerId?.value === model?.routerId?.value);
    const instance = own ?? (instances.length === 1 || !model ? instances[0] : undefined);
    return instance ? [{ ...instance, host: host.value, checks, hasAddress: !model || holdsAddress(instance) }] : [];
  });
}

/** The tracks that keepalived acts on. */
export function tracksOf({ tracks, ignoresWeights }: VrrpInstance): Track[] {
  return tracks.filter(({ isDefined, weight }) => isDefined && !(ignoresWeights && weight.value !== 0));
}

/** Undefined in the state FAULT. `isUp` is a track's result, after `reverse`. */
export function priorityOf(router: Router, isUp: (track: Track) => boolean): number | undefined {
  const tracks = tracksOf(router);
  if (tracks.some((track) => track.weight.value === 0 && !isUp(track))) return undefined;
  const weights = tracks.filter((track) => track.weight.value > 0 === isUp(track)).map(({ weight }) => weight.value);
  const sum = weights.reduce((total, weight) => total + weight, router.priority.value);
  return router.priority.value === OWNER ? OWNER : Math.min(OWNER - 1, Math.max(1, sum));
}

/** The setting by which the adverts of `sender` do not count for `receiver`, with the line to blame. */
export function deafness(
  receiver: Router,
  sender: Router,
  layout: WayKeys['layout'],
): { setting: string; place: SourceLine } | undefined {
  const router = receiver.host > sender.host ? receiver : sender;
  // Version 3 takes the interval from the adverts.
  for (const [setting, key] of SHARED.filter(([, one]) => one !== 'advertMs' || sender.version.value === 2))
    if (receiver[key]?.value !== sender[key]?.value) return { setting, place: router[key] ?? router };
  const peers = sender.peers.map(({ value }) => hostOfStandIn(value) ?? 'nobody');
  const isUnicast = peers.length > 0;
  // Without unicast_src_ip, an unknown address may be a second one of the receiver.
  const isListed = peers.some(
    (host) => isSameHost(host, receiver.host, layout) || (!receiver.source && /^nobody/.test(host)),
  );
  if (isUnicast === receiver.peers.length > 0 && (!isUnicast || isListed)) return undefined;
  const blamed = isUnicast && receiver.peers.length === 0 ? receiver : sender;
  return { setting: 'unicast_peer', place: blamed.peers[0] ?? blamed };
}

/**
 * Each set of masters that can last. There are several where priorities are equal or a backup does not preempt, since
 * the past then decides.
 */
export function lastingMasters(
  all: readonly Candidate[],
  hears: (one: Router, other: Router) => boolean,
): Candidate[][] {
  const yields = (one: Candidate, to: Candidate): boolean =>
    hears(one.router, to.router) &&
    (to.priority > one.priority || (to.priority === one.priority && hears(to.router, one.router)));
  const waits = (one: Candidate, master: Candidate): boolean =>
    hears(one.router, master.router) && (master.priority >= one.priority || !one.router.preempts.value);
  const sets = all.reduce<Candidate[][]>(
    (some, one) => [
      ...some,
      ...some
        .filter((set) => !set.some((other) => yields(one, other) || yields(other, one)))
        .map((set) => [...set, one]),
    ],
    [[]],
  );
  return sets.filter((set) => all.every((one) => set.includes(one) || set.some((master) => waits(one, master))));
}
