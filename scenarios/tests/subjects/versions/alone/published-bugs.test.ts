import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isShown, selectRelease, type Results } from '../../../../../src/dev/tables/track-record/record.js';
import { outcomeOf } from '../../../../../src/verdict/explain/bug-outcome.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../../support/cli.js';
import { skipIfImpossible } from '../../../support/platform.js';
import { ofShard } from '../../../support/shard.js';
import { loadScenarios } from '../../../../../src/scenario/file/find.js';
import { tellRun } from '../../../../../src/verdict/judge/testing/tell-run.js';

const RECORD = new URL('../../../../track-record/results.json', import.meta.url);
const record = JSON.parse(readFileSync(RECORD, 'utf8')) as Results;
const bugs = ofShard((await loadScenarios()).flatMap(({ scenario: { name, bug } }) => (bug ? { name, bug } : [])));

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
it.for(bugs)('$name fails on $bug.presentIn, and passes on $bug.absentIn', async (published, context) => {
  const { name, bug } = published;
  for (const [release, expected] of Object.entries(expectedOutcomes(published))) {
    const out = join(REPORTS, 'published-bugs', release);
    // A run of an earlier test would answer in the place of one that could not begin.
    rmSync(join(out, name), { recursive: true, force: true });
    const { stderr } = await startCli(['run', name, ...selectRelease(release), '--out', out, '--json']);
    const file = join(out, name, 'latest', 'run.json');
    expect(existsSync(file), stderr).toBe(true);
    const result = JSON.parse(readFileSync(file, 'utf8')) as RunResult;
    await skipIfImpossible(context, result);
    const story = `${result.verdict} on ${release}: ${result.cause ?? tellRun(result)}`;
    const outcome = outcomeOf(result, bug);
    if (expected === null) expect(isConclusive(outcome), story).toBe(true);
    else expect(outcome, story).toBe(expected);
  }
});

/** Whether the run counts for the rate: it was no error, not inconclusive, and no failure of other checks alone. */
function isConclusive(outcome: ReturnType<typeof outcomeOf>): boolean {
  return outcome !== 'unclear' && outcome !== 'onBusyMachine';
}
