import { routeOf } from '../../../history/route.js';
import type { VipMove } from '../../../history/events.js';
import { phaseStart, type Facts } from '../events/facts.js';
import type { Interval } from '../../../core/interval.js';

/** A stretch in which more than one node had an address. */
export interface Overlap extends Interval {
  address: string;
  nodes: string[];
  /** The events of the nodes' last changes before it. */
  evidence: number[];
  uncertaintyMs: number;
}

/** How a node comes to have an address or not: a move, or the end of its container, which takes all with it. */
interface Change {
  t: number;
  unc: number;
  id: number;
  node: string;
  held: boolean;
}

/**
 * The stretches in which two nodes had the moving address of a route of this run, in order of time. One that was over
 * before the load, as while a twin was arranged, has met no client.
 */
export function overlapsOf(facts: Facts): Overlap[] {
  const addresses = new Set(facts.vipMoves.map(({ address }) => address));
  return [...addresses]
    .filter((address) => isOfRun(address, facts))
    .flatMap((address) => overlapsOn(address, facts))
    .filter(({ toMs }) => toMs >= facts.load.fromMs);
}

/** A stretch in which a node had an address. Null stands for the start of the load, and for the end of the run. */
export interface Holding {
  node: string;
  fromMs: number | null;
  toMs: number | null;
}

/** Who had each moving address when, in order of time. */
export function holdingsOf(facts: Facts): { address: string; holders: Holding[] }[] {
  const firstFaultMs = phaseStart(facts.phases, 'faults') ?? facts.endMs;
  return [...new Set(facts.vipMoves.map(({ address }) => address))].map((address) => {
    const holders: Holding[] = [];
    for (const { node, held, t } of changesOf(address, facts)) {
      const open = holders.find((one) => one.node === node && one.toMs === null);
      if (held && !open)
        holders.push({ node, fromMs: holders.length === 0 && t < firstFaultMs ? null : t, toMs: null });
      else if (!held && open) open.toMs = t;
    }
    return { address, holders };
  });
}

/** Whether clients of this run use the address. Other routes of the same stack may have some, too. */
export function isOfRun(address: string, { config }: Pick<Facts, 'config'>): boolean {
  const routes = [routeOf(config), ...(config?.routes ?? [])];
  return routes.some(({ write }) => write.startsWith(`${address}:`));
}

function overlapsOn(address: string, facts: Facts): Overlap[] {
  const found: Overlap[] = [];
  const holders = new Map<string, Change>();
  let open: Overlap | null = null;
  for (const change of changesOf(address, facts)) {
    if (change.held) holders.set(change.node, change);
    else holders.delete(change.node);
    if (holders.size > 1 && !open) {
      const evidence = [...holders.values()].map(({ id }) => id);
      open = {
        address,
        nodes: [...holders.keys()],
        evidence,
        uncertaintyMs: change.unc,
        fromMs: change.t,
        toMs: change.t,
      };
      found.push(open);
    } else if (holders.size < 2 && open) {
      open.toMs = change.t;
      open.uncertaintyMs += change.unc;
      open = null;
    }
  }
  if (open) open.toMs = phaseStart(facts.phases, 'tear-down') ?? facts.endMs;
  return found;
}

function changesOf(address: string, { vipMoves, containers }: Facts): Change[] {
  const moves: VipMove[] = vipMoves.filter((move) => move.address === address);
  const ends = containers.filter(({ action }) => action === 'die').map((event) => ({ ...event, held: false }));
  return [...moves, ...ends].sort((a, b) => a.t - b.t);
}
