import { availableParallelism } from 'node:os';
import { EnvironmentError } from '../../core/errors.js';
import { connectEngine, type Engine } from './engine.js';

/** What stacks can use of the engine's machine. */
export type Capacity = Pick<Engine, 'cores' | 'memoryBytes'>;

const MOST_STACKS = 6;
const MEBIBYTE = 1024 * 1024;
/** The default stack takes 300 MB, and one with a user's proxies and poolers more. */
const STACK_BYTES = 512 * MEBIBYTE;
/** For the engine itself and its kernel. */
const RESERVED_BYTES = 512 * MEBIBYTE;

/**
 * The cores and memory of the engine, which on a laptop is a virtual machine far smaller than the laptop. The load of
 * each stack runs on this machine, so its cores are a limit too. Without an engine it is room for one stack: the run
 * that follows reports the problem.
 */
export async function readCapacity(connect: () => Promise<Capacity> = connectEngine): Promise<Capacity> {
  try {
    const { cores, memoryBytes } = await connect();
    // Node takes the limits of its own container into both figures. Without one, `constrainedMemory` is 0 or huge.
    const ownBytes = process.constrainedMemory() || Infinity;
    return { cores: Math.min(cores, availableParallelism()), memoryBytes: Math.min(memoryBytes, ownBytes) };
  } catch (error) {
    if (error instanceof EnvironmentError) return { cores: 1, memoryBytes: 0 };
    throw error;
  }
}

/** How many stacks run at a time: as many as the cores carry (`byCores`) and the memory holds, from 1 to 6. */
export function countStacks({ cores, memoryBytes }: Capacity, byCores: (cores: number) => number): number {
  const byMemory = (memoryBytes - RESERVED_BYTES) / STACK_BYTES;
  return Math.max(1, Math.floor(Math.min(MOST_STACKS, byCores(cores), byMemory)));
}
