import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isShown, type Results } from '../../src/dev/tables/track-record/record.js';
import { outcomeOf } from '../../src/judge/bug-outcome.js';
import type { RunResult } from '../../src/judge/run-result.js';
import { REPORTS, startCli } from './support/cli.js';
import { publishedBugs } from './support/published-bugs.js';

const RECORD = new URL('../track-record/results.json', import.meta.url);
const record = JSON.parse(readFileSync(RECORD, 'utf8')) as Results;
const bugs = await publishedBugs();

it.concurrent.each(bugs)('`matrix` shows where $name has its bug, of $suites', async ({ name, bug, suites }) => {
  const out = join(REPORTS, 'published-bugs', name);
  // Runs of an earlier test would answer in the place of those that could not begin.
  rmSync(out, { recursive: true, force: true });
  const { stderr } = await startCli(['matrix', name, '--suites', suites.join(','), '--out', out, '--json']);
  const outcomeOn = (suite: string) => {
    const file = join(out, suite, name, 'latest', 'run.json');
    return outcomeOf(JSON.parse(readFileSync(file, 'utf8')) as RunResult, bug);
  };
  const present = outcomeOn(bug.presentIn);
  const isCertain = isShown(record[name]?.[bug.presentIn], record[name]?.[bug.absentIn]);
  // The fix has a gap that a race opens (FINDINGS.md, 44), so only the older release has a certain outcome.
  const isOnBoth = (record[name]?.[bug.absentIn]?.reproduced ?? 0) > 0;
  // On a busy machine a run by itself says nothing. The other release on the same machine is the control.
  if (isCertain || isOnBoth)
    expect(['reproduced', 'onBusyMachine'], `${name} on ${bug.presentIn}\n${stderr}`).toContain(present);
  if (!isOnBoth && suites.includes(bug.absentIn))
    expect(['passed', 'unclear'], `${name} on ${bug.absentIn}\n${stderr}`).toContain(outcomeOn(bug.absentIn));
});
