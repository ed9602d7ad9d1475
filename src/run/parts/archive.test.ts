import { expect, it } from 'vitest';
import { keepsFailing } from './archive.js';

it.for([
  ['again after a restart of the archiver', [62_000, 72_000], 'db1', true],
  ['only before the wait began', [52_000, 62_000], 'db1', false],
  ['twice at once, so that its third attempt may work', [71_000, 72_000], 'db1', false],
  ['once, and once long before', [10_000, 72_000], 'db1', false],
  ['on another node', [62_000, 72_000], 'db2', false],
] as const)('decides the wait for an archive_command that has failed %s: %j', ([, times, node, isDecided]) => {
  const events = times.map((t) => ({ kind: 'log', tag: 'archive-error', node, t }));
  expect(keepsFailing(events, 'db1', 70_000)).toBe(isDecided);
});
