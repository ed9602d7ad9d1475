import { expect, it } from 'vitest';
import type { FileDoubt } from '../../../scenario/file/files-say.js';
import { judge } from '../../judge/judge.js';
import { leaderKill, scenario } from '../../judge/testing/cases.js';

const OF_SCRIPT: FileDoubt = {
  reason: 'Not tested: create_replica_methods.',
  step: 'Accept it.',
  questions: [{ text: 'Does create_replica_methods work?' }],
  affects: ['integrity'],
  unlessRewound: true,
  mayCause: [],
};

it.for([
  ['pg_rewind repairs the old leader', leaderKill(), 'pass'],
  ['the old leader is copied after all', leaderKill().log(34_000, 'patroni1', 'basebackup-start'), 'inconclusive'],
  ['another node is copied', leaderKill().log(34_000, 'patroni3', 'basebackup-start'), 'inconclusive'],
  ['a node was copied before the fault', leaderKill().log(100, 'patroni3', 'basebackup-start'), 'pass'],
] as const)('weighs a script that copies a node where %s', ([, history, verdict]) => {
  const result = judge(scenario({ filesSay: { warnings: [], doubts: [OF_SCRIPT] } }), history.events());
  expect(result.verdict).toBe(verdict);
  expect(result.questions?.length ?? 0).toBe(verdict === 'pass' ? 0 : 1);
});
