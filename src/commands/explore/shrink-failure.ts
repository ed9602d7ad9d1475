import { createHash } from 'node:crypto';
import { UsageError } from '../../core/errors.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { describeSteps } from './describe.js';
import type { FailedRun } from './failed-run.js';
import type { Runner } from './runner.js';
import { isConclusive, spentOn } from './search.js';
import { shrink, type Shrunk } from './shrink.js';
import { omitted, withFewerSteps, withShorterSteps } from './smaller.js';
import type { ExploreStore } from './store.js';
import type { Written } from './written.js';
import { findDefinition, LIMIT_RULES } from '../../verdict/checks/index.js';

export interface ShrunkFailure extends Shrunk<Written> {
  /** The directory of a run in which the smallest has failed. */
  directory: string;
  spentMs: number;
}

/** Shrinks with real runs. Those that have a record already count again, with their time. */
export async function shrinkFailure(
  failure: FailedRun,
  runner: Pick<Runner, 'runAll'>,
  store: Pick<ExploreStore, 'records' | 'request' | 'directoryOf'>,
  { width, onSmaller }: { width: number; onSmaller: (smaller: Written) => void },
): Promise<ShrunkFailure> {
  const { check, result } = failure;
  const keyOf = ({ steps, rounds, stack }: Written): string =>
    createHash('sha256')
      .update(JSON.stringify([check, result.seed, steps, rounds, stack]))
      .digest('hex')
      .slice(0, 10);
  const redRunOf = (scenario: Written): string | undefined =>
    [...store.records.values()].find(
      ({ key, failed, isKept }) => isKept && key.startsWith(`shrink-${keyOf(scenario)}-`) && failed.includes(check),
    )?.key;
  const valid = (smallerThan: (current: Written) => Written[]) => async (current: Written) => {
    const distinct = new Map(smallerThan(current).map((one) => [keyOf(one), one]));
    distinct.delete(keyOf(current));
    return (await Promise.all([...distinct.values()].map(ifValid))).flat();
  };
  let [spentMs, calls] = [0, 0];
  const shrunk = await shrink(aboutOneCheck(failure), {
    phases: [valid(withFewerSteps), valid(withShorterSteps)],
    keyOf,
    width,
    onSmaller,
    hasTimeFor: (more) => spentMs + more * (calls === 0 ? 0 : spentMs / calls) < store.request.shrinkForMs,
    run: async (attempts) => {
      const records = await runner.runAll(
        attempts.map(({ candidate, attempt }) => ({
          key: `shrink-${keyOf(candidate)}-${attempt}`,
          scenario: { ...candidate, title: describeSteps(candidate.steps) },
          seed: result.seed,
          keeps: ({ failed }) => failed.includes(check) && redRunOf(candidate) === undefined,
        })),
      );
      [spentMs, calls] = [spentMs + spentOn(records), calls + 1];
      return records.map((record) => (isConclusive(record) ? record.failed.includes(check) : null));
    },
  });
  const key = redRunOf(shrunk.smallest);
  return { ...shrunk, spentMs, directory: key === undefined ? failure.directory : store.directoryOf(key) };
}

/** The scenario without what it says about all its steps, except for the expectation that was missed. */
function aboutOneCheck({ scenario, check }: Pick<FailedRun, 'scenario' | 'check'>): Written {
  const { expect } = scenario;
  const own = findDefinition(check)?.limits ?? {};
  const others = LIMIT_RULES.flatMap(([key, { isOfAllSteps }]) => (isOfAllSteps && !(key in own) ? key : []));
  const writeOutage = expect.writeOutage === 'promised' ? 'promised' : 'any';
  const staysOut = typeof expect.rejoin === 'string' && check !== 'rejoin' ? { rejoin: 'any' as const } : {};
  return {
    ...omitted(scenario, 'act', 'description', 'reference', 'tags', 'hazard', 'bug'),
    expect: { leader: 'any', writeOutage, ...staysOut, ...(omitted(expect, ...others) as object) },
  };
}

async function ifValid(scenario: Written): Promise<Written[]> {
  try {
    await scenarioFrom(scenario as ScenarioInput);
    return [scenario];
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}
