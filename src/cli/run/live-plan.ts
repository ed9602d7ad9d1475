import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { failureModeOf, predict } from '../../verdict/model/predictions.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import type { LivePlan, LiveSuite } from '../../verdict/report/live.js';
import type { RunPhase } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { isFault, singleSteps, type SingleStep } from '../../scenario/file/steps.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { membersAt } from '../../cluster/components/sites.js';
import { stepTraits } from '../../scenario/steps/registry.js';
import type { Verdict } from '../../verdict/checks/result.js';

/** Expectations for the live view: from the scenario, the model, and the scenario's last run in the same folder. */
export async function livePlan(scenario: Scenario, out: string, suite: LiveSuite | null): Promise<LivePlan> {
  const last = await lastRun(out, scenario.name);
  const asLastTime = Object.entries(last?.harness.phasesMs ?? {}).map(([phase, ms]) => [
    phase,
    { ms, why: 'last time' },
  ]);
  const { services } = await topologyOf(scenario.stack);
  const [dcs, members] = [recordedDcs(services), membersAt(services).length];
  const faultsMs = heldMs(scenario);
  return {
    scenario: scenario.name,
    suite,
    expected: {
      'bring-up': { ms: USUAL_BRING_UP_MS, why: 'usual' },
      ...(faultsMs === null ? {} : { faults: { ms: faultsMs, why: 'scenario' } }),
      ...(Object.fromEntries(asLastTime) as { [phase in RunPhase]?: { ms: number; why: string } }),
      steady: { ms: scenario.steady.ms, why: 'scenario' },
    },
    predictOutage: (config, { fault, target }) => {
      // Beside a worst case, the model's maximum would read as a second one.
      if (scenario.isWorstCase) return null;
      const step = singleSteps(scenario.steps)
        .filter(isFault)
        .find((candidate) => candidate.step.fault === fault && candidate.step.target === target)?.step;
      const mode = step ? failureModeOf(step, config.patroni) : null;
      const writePacingMs = 1000 / scenario.load.writesPerSecond;
      return mode ? predict({ config, mode, dcs, writePacingMs, members }).outage : null;
    },
  };
}

/** Typical time to the first write of the load: fast profile, two cores. */
const USUAL_BRING_UP_MS = 10_000;

/** The duration that the scenario's steps specify, in ms. Null if a step waits for a condition, or if the sum is 0. */
function heldMs({ steps, rounds }: Scenario): number | null {
  const held = steps.map((step) => Math.max(...singleSteps([step]).map((single) => stepDurationMs(single.step))));
  const sum = rounds * held.reduce((total, ms) => total + ms, 0);
  return Number.isFinite(sum) && sum > 0 ? sum : null;
}

/** Duration of one step, in ms; NaN if it waits for a condition. */
function stepDurationMs(step: SingleStep): number {
  const { hold, action } = stepTraits(step);
  if ((action && action.effect !== 'load') || 'repeat' in step) return Number.NaN;
  if (!hold) return 0;
  return typeof hold.until === 'string' ? Number.NaN : hold.until.ms;
}

/** The position of a run among several; null for a single run. */
export async function suitePlace(
  scenarios: readonly Scenario[],
  index: number,
  verdicts: readonly Verdict[],
  out: string,
): Promise<LiveSuite | null> {
  if (scenarios.length < 2) return null;
  const after = await Promise.all(scenarios.slice(index + 1).map(({ name }) => lastRun(out, name)));
  const known = after.flatMap((run) => run?.durationMs ?? []);
  const afterMs = known.length < after.length ? null : known.reduce((sum, ms) => sum + ms, 0);
  const counts = [...new Set(verdicts)].map(
    (verdict) => `${verdicts.filter((one) => one === verdict).length} ${verdict}`,
  );
  return { number: index + 1, of: scenarios.length, soFar: counts.join(', '), afterMs };
}

/** The result of the scenario's last run; null if there is none that can be read. */
async function lastRun(out: string, name: string): Promise<Pick<RunResult, 'durationMs' | 'harness'> | null> {
  try {
    const run = JSON.parse(await readFile(join(out, name, 'latest', 'run.json'), 'utf8')) as RunResult;
    return typeof run.durationMs === 'number' && typeof run.harness.phasesMs === 'object' ? run : null;
  } catch {
    return null;
  }
}
