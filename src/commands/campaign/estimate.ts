import { findFailureMode } from '../../scenario/file/departures.js';
import { isFault, singleSteps, type SingleStep } from '../../scenario/file/steps.js';
import { stepTraits } from '../../scenario/steps/registry.js';
import { KEY_EXPIRES } from '../../verdict/model/timers.js';
import type { Campaign } from './campaign.js';
import type { PlannedCell } from './matrix.js';
import { missingRounds } from './schedule.js';

/** On two idle cores. */
const NEW_STACK_MS = 12_000;
/** The election, the promotion and the proxy's checks. A node's return takes about as long. */
const HANDOVER_MS = 6000;

/** How long the missing rounds take, one after the other: as long as those so far, or else by their steps and timers. */
export function estimateCampaignMs(campaign: Campaign, planned: readonly PlannedCell[]): number {
  const ofCells = planned.map((cell, index) => {
    const rounds = campaign.cells[index]?.rounds ?? [];
    const spentMs = rounds.reduce((sum, { durationMs }) => sum + durationMs, 0);
    const eachMs = rounds.length > 0 ? spentMs / rounds.length : estimateRoundMs(cell, planned.length > 1);
    return missingRounds(rounds, campaign.runs).length * eachMs;
  });
  return ofCells.reduce((sum, ms) => sum + ms, 0);
}

/** How long one run takes, by its steps and timers. */
export function estimateRoundMs(
  { scenario, settings }: Pick<PlannedCell, 'scenario' | 'settings'>,
  needsNewStack: boolean,
): number {
  const loopMs = 1000 * settings.loopWait;
  const estimateStepMs = (step: SingleStep): number => {
    // About six cuts, each after two HA cycles, and then the demotion.
    if ('repeat' in step) return 6 * (1000 * settings.retryTimeout + 1.5 * loopMs) + HANDOVER_MS;
    const { until } = stepTraits(step).hold ?? {};
    if (until === undefined) return 0;
    if (typeof until !== 'string') return until.ms;
    const modes = singleSteps([step]).map((one) => isFault(one) && findFailureMode(one.step, settings));
    const expires = KEY_EXPIRES.some((mode) => modes.includes(mode));
    return HANDOVER_MS + (expires ? 1000 * settings.ttl - loopMs / 2 : 0);
  };
  const stepsMs = scenario.steps.reduce(
    (sum, step) => sum + Math.max(...singleSteps([step]).map((single) => estimateStepMs(single.step))),
    0,
  );
  // Half a loop until the next HA cycle, half a loop to the fault, and one until the old leader is back.
  const waitsMs = 2 * loopMs + HANDOVER_MS + scenario.steady.ms + scenario.after.ms;
  return (needsNewStack ? NEW_STACK_MS + loopMs : 0) + scenario.rounds * stepsMs + waitsMs;
}
