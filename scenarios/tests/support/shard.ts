import type { TestProject } from 'vitest/node';

/** Passes `--shard` on to the test files that divide their scenarios themselves. */
export default function exportShard({ globalConfig: { shard } }: TestProject): void {
  if (shard) process.env['PATRONI_CHAOS_SHARD'] = `${shard.index}/${shard.count}`;
}
