import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isShown, type Results } from '../../src/dev/tables/track-record/record.js';
import { outcomeOf } from '../../src/judge/cluster/bug-outcome.js';
import type { RunResult } from '../../src/judge/run-result.js';
import { REPORTS, startCli } from './support/cli.js';
import { publishedBugs } from './support/published-bugs.js';

const RECORD = new URL('../track-record/results.json', import.meta.url);
const record = JSON.parse(readFileSync(RECORD, 'utf8')) as Results;
const bugs = await publishedBugs();

it.concurrent.for(bugs)(
  '`matrix` shows where $name has its bug, of $suites',
  async ({ name, bug, suites }, { skip }) => {
    const out = join(REPORTS, 'published-bugs', name);
    // Runs of an earlier test would answer in the place of those that could not begin.
    rmSync(out, { recursive: true, force: true });
    const { stderr } = await startCli(['matrix', name, '--suites', suites.join(','), '--out', out, '--json']);
    const runOn = (suite: string) => {
      const file = join(out, suite, name, 'latest', 'run.json');
      expect(existsSync(file), stderr).toBe(true);
      const result = JSON.parse(readFileSync(file, 'utf8')) as RunResult;
      const story = `${result.verdict} on ${suite}: ${result.cause ?? result.headline}`;
      expect(result.verdict, story).not.toBe('error');
      return { outcome: outcomeOf(result, bug), verdict: result.verdict, story };
    };
    const [present, control] = [runOn(bug.presentIn), runOn(bug.absentIn)];
    for (const { verdict, story } of [present, control]) skip(verdict === 'skipped', story);
    // On a busy machine a run by itself says nothing. The other release on the same machine is the control.
    const shown = ['reproduced', 'onBusyMachine'];
    // Where a race opens a gap in the fix, the control may show the bug too.
    const isOnBoth = (record[name]?.[bug.absentIn]?.reproduced ?? 0) > 0;
    expect(isOnBoth ? ['passed', ...shown] : ['passed'], control.story).toContain(control.outcome);
    const isCertain = isOnBoth || isShown(record[name]?.[bug.presentIn], record[name]?.[bug.absentIn]);
    const isMissed = present.verdict !== 'fail' && !shown.includes(present.outcome);
    skip(!isCertain && isMissed, `the bug does not show in every run; ${present.story}`);
    expect(shown, present.story).toContain(present.outcome);
  },
);
