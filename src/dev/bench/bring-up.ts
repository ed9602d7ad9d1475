import { DEFAULT_TOPOLOGY } from '../../scenario/schema.js';
import { withStack, type BenchStack } from './bench-stack.js';
import { median } from './median.js';

/**
 * Measures this many bring-ups. Each row has, in ms: containers started, leader, first write, all replicas streaming,
 * tear-down.
 */
export async function measureBringUp(rounds: number, topology: string): Promise<number[][]> {
  const rows: number[][] = [];
  for (let round = 0; round < rounds; round += 1) {
    let ready = 0;
    const look = (stack: BenchStack) => {
      ready = performance.now();
      return Promise.resolve(stack.times);
    };
    const times = await withStack(look, {}, topology);
    rows.push([times.composeMs, times.leaderMs, times.firstWriteMs, times.streamingMs, performance.now() - ready]);
  }
  return rows;
}

/** How long a topology takes until it takes writes and every replica streams, beside the default's time. */
export interface TopologyBringUp {
  topology: string;
  containers: number;
  /** Medians, ms. */
  firstWriteMs: number;
  streamingMs: number;
  /** The time over the default's. */
  ratio: number;
  /** The same, if the default's time is taken for as many containers. */
  ratioForAsMany: number;
}

/** Brings up the default and these topologies in turn, so that a busy minute meets all of them. */
export async function compareTopologies(rounds: number, topologies: readonly string[]): Promise<TopologyBringUp[]> {
  const names = [DEFAULT_TOPOLOGY, ...topologies.filter((name) => name !== DEFAULT_TOPOLOGY)];
  const none = (): number[] => [];
  const measured = names.map((topology) => ({ topology, containers: 0, firstWrites: none(), streaming: none() }));
  for (let round = 0; round < rounds; round += 1) {
    for (const one of measured) {
      const look = ({ times, cluster }: BenchStack) => Promise.resolve({ times, containers: cluster.nodes.length });
      const { times, containers } = await withStack(look, {}, one.topology);
      one.containers = containers;
      one.firstWrites.push(times.firstWriteMs);
      one.streaming.push(times.streamingMs);
    }
  }
  const readyMs = ({ firstWrites, streaming }: (typeof measured)[number]) =>
    Math.max(median(firstWrites), median(streaming));
  const [usual] = measured;
  return measured.map((one) => {
    const { topology, containers, firstWrites, streaming } = one;
    const ratio = readyMs(one) / readyMs(usual ?? one);
    return {
      topology,
      containers,
      firstWriteMs: median(firstWrites),
      streamingMs: median(streaming),
      ratio,
      ratioForAsMany: (ratio * (usual?.containers ?? 0)) / containers,
    };
  });
}
