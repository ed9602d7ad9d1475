import type { StepStage } from '../../../history/step-stage.js';
import { scenario, steady } from './cases.js';
import type { RedCase } from './red-cases.js';

const withSql = scenario(
  { steps: [{ wait: '1s' }, { sql: 'CHECKPOINT', undo: 'SELECT 1' }] },
  { leader: 'stays', writeOutage: 'any', timeline: 'same' },
);
const KNOWN = { kind: 'step', action: 1, step: 1, name: 'sql', label: 'CHECKPOINT', effect: 'change' } as const;

type Stage = Pick<StepStage, 'stage' | 'outcome' | 'missed'>;

const BEGAN: Stage = { stage: 'began' };
const ENDED: Stage = { stage: 'ended', outcome: 'ok' };

const ran = (what: string, verdict: RedCase['verdict'], ...stages: Stage[]): RedCase => ({
  what: `a step ${what}`,
  scenario: withSql,
  verdict,
  history: () =>
    steady((builder) => {
      for (const [index, stage] of stages.entries())
        builder.add({ ...KNOWN, ...stage, t: 15_000 + index, unc: 0, src: 'step:sql' });
      return builder;
    }),
});

/** The cases of the check `steps`. */
export const STEPS: RedCase[] = [
  ran('that ended as expected', 'pass', BEGAN, ENDED),
  {
    ...ran('that missed its deadline', 'fail', BEGAN, { stage: 'ended', outcome: 'timeout', missed: 'ok' }),
    reason: /Step 2, sql \(CHECKPOINT\): expected ok, got timeout/,
  },
  ran('whose undo failed', 'fail', BEGAN, ENDED, {
    stage: 'undone',
    outcome: 'error',
    missed: 'an undo that succeeds',
  }),
  ran('that never ended', 'inconclusive', BEGAN),
  ran('that never began', 'inconclusive'),
];
