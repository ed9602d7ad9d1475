import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readHistory } from '../../../../src/history/read.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { tellRun } from '../../../../src/verdict/judge/testing/tell-run.js';

const OUT = join(REPORTS, 'standby-cluster');

function written(name: string, replication: string, steps: object[]): string {
  const file = join(OUT, `${name}.yaml`);
  const scenario = {
    name,
    title: name,
    stack: { topology: 'standby-cluster', replication },
    load: { writesPerSecond: 20, readsPerSecond: 10 },
    steps,
    expect: { leader: 'changes', writeOutage: 'any', timeline: '+1', lostWrites: { sync: 0, async: 'bounded' } },
  };
  writeFileSync(file, JSON.stringify(scenario));
  return file;
}

const resultOf = (name: string): RunResult =>
  JSON.parse(readFileSync(join(OUT, name, 'latest', 'run.json'), 'utf8')) as RunResult;

it('two sites change their leaders, and then their roles, on one shared stack', async () => {
  rmSync(OUT, { recursive: true, force: true });
  mkdirSync(OUT, { recursive: true });
  const leaders = written('leaders', 'async', [
    { fault: 'operation', operation: 'failover', target: 'standby-leader', hold: 'until-recovered' },
    { fault: 'operation', operation: 'switchover', target: 'leader', hold: 'until-failover' },
  ]);
  const roles = written('roles', 'sync', [
    { fault: 'demote-site', target: 'first-site' },
    { fault: 'promote-site', target: 'second-site', hold: 'until-failover' },
    // The replica may have more WAL than the second site, and Patroni would not rewind it.
    { waitForLog: { matches: 'streaming .* on timeline 3' }, target: 'standby-leader' },
    { fault: 'wipe', target: 'standby-replicas' },
  ]);
  const { exitCode, stdout } = await startCli(['run', leaders, roles, '--reuse-stacks', '--out', OUT], {
    PATRONI_CHAOS_STACKS: '1',
  });
  expect(exitCode, stdout).toBe(0);
  expect(tellRun(resultOf('leaders'))).toMatch(/patroni[34] as standby leader\. patroni[12] took over/);
  expect(resultOf('leaders').sitePromotions).toEqual([]);
  expect(resultOf('roles').sitePromotions).toMatchObject([{ site: 'second-site' }]);
  const events = await readHistory(join(OUT, 'roles', 'latest', 'history.ndjson'));
  expect(events.find(({ kind }) => kind === 'run-start')).toMatchObject({ isReused: true });
});
