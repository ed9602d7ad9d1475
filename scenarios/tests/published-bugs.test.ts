import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isShown, type Results } from '../../src/dev/tables/track-record/record.js';
import { outcomeOf } from '../../src/verdict/judge/cluster/bug-outcome.js';
import type { RunResult } from '../../src/verdict/judge/run-result.js';
import { REPORTS, startCli } from './support/cli.js';
import { skipIfImpossible } from './support/platform.js';
import { publishedBugs } from './support/published-bugs.js';
import { tellRun } from '../../src/verdict/judge/testing/tell-run.js';

const RECORD = new URL('../track-record/results.json', import.meta.url);
const record = JSON.parse(readFileSync(RECORD, 'utf8')) as Results;
const bugs = await publishedBugs();

/**
 * What every run on each release has to show, by the record and before the test runs. Null where a race decides: the
 * record then has the rate, and a single run only has to be sound.
 */
function expectedOutcomes({ name, bug }: (typeof bugs)[number]): Record<string, 'reproduced' | 'passed' | null> {
  const [present, control] = [record[name]?.[bug.presentIn], record[name]?.[bug.absentIn]];
  return {
    [bug.presentIn]: isShown(present, control) ? 'reproduced' : null,
    // A race may also open a gap in the fix.
    [bug.absentIn]: (control?.reproduced ?? 0) === 0 ? 'passed' : null,
  };
}

// One at a time: a failure on a busy machine is no reproduction.
it.for(bugs)('`matrix` shows where $name has its bug, of $suites', async (published, context) => {
  const { name, bug, suites } = published;
  const out = join(REPORTS, 'published-bugs', name);
  // Runs of an earlier test would answer in the place of those that could not begin.
  rmSync(out, { recursive: true, force: true });
  const { stderr } = await startCli(['matrix', name, '--suites', suites.join(','), '--out', out, '--json']);
  for (const [suite, expected] of Object.entries(expectedOutcomes(published))) {
    const file = join(out, suite, name, 'latest', 'run.json');
    expect(existsSync(file), stderr).toBe(true);
    const result = JSON.parse(readFileSync(file, 'utf8')) as RunResult;
    await skipIfImpossible(context, result);
    const story = `${result.verdict} on ${suite}: ${result.cause ?? tellRun(result)}`;
    const outcome = outcomeOf(result, bug);
    if (expected === null) expect(isConclusive(outcome), story).toBe(true);
    else expect(outcome, story).toBe(expected);
  }
});

/** Whether the run counts for the rate: it was no error, not inconclusive, and no failure of other checks alone. */
function isConclusive(outcome: ReturnType<typeof outcomeOf>): boolean {
  return outcome !== 'unclear' && outcome !== 'onBusyMachine';
}
