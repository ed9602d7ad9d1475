import { describeStep, type StepStage } from '../../../history/step-stage.js';
import { actionSteps, singleSteps } from '../../../scenario/file/steps.js';
import { HARMS } from '../../hazards/harms.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { findCutOffMs } from '../../measure/outage/downtime.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';
import { plural } from '../../../core/units.js';
import { firstIds } from '../../measure/events/first-ids.js';

const EXPECTED = 'every step ends as the scenario says';

/** Whether commands, changes of the configuration, surges and waits for a log line had their expected outcome. */
export const steps = defineCheck({
  name: 'steps',
  label: 'steps',
  failureSummary: 'a step did not end as the scenario expects',
  rank: 130,
  tags: ['rehearsal'],
  // A deadline that has passed proves little on a machine that stalled for half of the wait, unless a log says why.
  machineCanExplain: ({ facts: { steps: stages } }) => {
    const missed = stages.filter((stage) => stage.missed !== undefined);
    return missed.length > 0 && missed.every(({ problem }) => problem && problem.logLine === undefined);
  },
  needsFaults: true,
  abortCanExplain: ({ facts }) =>
    facts.steps.every(({ missed, t }) => missed === undefined || t >= findCutOffMs(facts)),
  judge: ({ scenario, facts }) => {
    const actions = actionSteps(scenario.steps);
    if (actions.length === 0) return null;
    const singles = singleSteps(scenario.steps);
    const missed = facts.steps.filter((stage) => stage.missed !== undefined);
    const [first] = missed;
    if (first) {
      const describeMiss = (stage: StepStage): string =>
        `step ${(singles[stage.step]?.index ?? 0) + 1}, ${describeStep(stage)}: expected ${stage.missed}, got ${stage.outcome}`;
      const failures = missed.map((stage) => ({ key: `${stage.step} ${stage.stage}`, reason: describeMiss(stage) }));
      const harms = HARMS.filter((kind) => missed.some(({ problem }) => problem?.kind === kind));
      const beganMs = facts.steps.find(({ action }) => action === first.action)?.t ?? first.t;
      const delay = delayOfAbsence([{ fromMs: beganMs, toMs: first.t }]);
      const finding = fail(EXPECTED, plural(missed.length, 'other outcome'), describeMiss(first), firstIds(missed));
      return { ...finding, failures, harms, delay };
    }
    const ended = facts.steps.filter(({ stage }) => stage === 'ended');
    const untried = ended.find(({ problem }) => problem?.kind === 'not-tried');
    if (untried) return inconclusive(EXPECTED, 'not all tried', `${describeStep(untried)} was ${untried.outcome}`);
    const open = actions.find(({ index }) => {
      const own = facts.steps.filter(({ step }) => singles[step]?.index === index);
      return own.length === 0 || own.some(({ action }) => !ended.some((end) => end.action === action));
    });
    if (open) return inconclusive(EXPECTED, 'not all ended', `step ${open.index + 1} has no outcome`);
    return pass(EXPECTED, plural(actions.length, 'step'), firstIds(ended));
  },
});
