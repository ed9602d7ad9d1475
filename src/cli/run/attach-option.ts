import type { RunCommandOptions } from './run.js';

/** The options of `run` as the parser gives them. */
export type RunFlags = Omit<RunCommandOptions, 'attach'> & { attach?: boolean | string; setup: boolean };

const CLUSTER_PREFIX = 'patroni-chaos-';

/**
 * Tells the name of a cluster after `--attach` from a scenario, as in `run --attach leader-kill`. `words` are those of
 * the command line, and give the scenarios their order.
 */
export function splitAttach(
  operands: readonly string[],
  { attach, ...others }: RunFlags,
  words: readonly string[],
): { names: readonly string[]; options: RunCommandOptions & { setup: boolean } } {
  if (typeof attach !== 'string') return { names: operands, options: { ...others, attach } };
  const isCluster = attach.startsWith(CLUSTER_PREFIX) && !/[./]/.test(attach);
  if (isCluster) return { names: operands, options: { ...others, attach: true, attachTo: attach } };
  const names = [...operands, attach].toSorted((a, b) => words.indexOf(a) - words.indexOf(b));
  return { names, options: { ...others, attach: true } };
}
