import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { resolveChoices } from '../../commands/request/choices.js';
import { findScenario } from '../../scenario/file/find.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { above, all, drop, replace, writeCluster, type Change } from '../testing/sample.js';

async function prepare(name: string, change: Change, rtoMs?: number) {
  const folder = mkdtempSync(join(tmpdir(), 'estimate-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeCluster(folder, { change });
  return loadToRun(await findScenario(name), await resolveChoices({ config: [folder], rtoMs }));
}

const listRulings = ({ filesSay }: Scenario) =>
  filesSay.warnings.filter(({ rulesOut }) => rulesOut).map(({ rule }) => rule);
const SLOW_DROP = replace(/fall \d+/g, 'fall 30', 'haproxy.cfg');

it('leaves a proxy that is slow to drop a dead leader to the worst case of the run', async () => {
  const scenario = await prepare('leader-kill', SLOW_DROP, 40_000);
  expect(scenario.filesSay.warnings.filter(({ isLikelyMiss }) => isLikelyMiss)).toMatchObject([
    { rule: 'slow-failover' },
  ]);
  expect(listRulings(scenario)).toEqual([]);
});

it('holds no timer of a dead leader against a crash after which Patroni gives the key up', async () => {
  const change = all(SLOW_DROP, drop('primary_start_timeout'), above('ttl', 'primary_start_timeout: 0'));
  const { filesSay } = await prepare('postmaster-kill', change, 15_000);
  expect(filesSay.warnings.map(({ rule }) => rule)).not.toContain('slow-failover');
  expect(filesSay.untested.find(({ rule }) => rule === 'slow-failover').risk.command).toContain('leader-kill');
});

it.each([
  ['leader-kill', [], ['no-rewind']],
  ['switchover', [], []],
  ['leader-kill', [drop('synchronous_mode_strict')], []],
])(
  'without pg_rewind, only strict mode rules out an RTO, and only for a dead leader: %s',
  async (name, more, rules) => {
    expect(listRulings(await prepare(name, all(drop('use_pg_rewind'), ...more), 60_000))).toEqual(rules);
  },
);

it.each(['replica-network-loss', 'replica-kill', 'replica-postgres-stop'])(
  'with and without a limit, %s hits the standby that commits wait for',
  async (name) => {
    const findStep = async (rtoMs?: number) => (await prepare(name, all(), rtoMs)).steps[0];
    expect([await findStep(35_000), await findStep()]).toMatchObject([
      { target: 'commit-standby' },
      { target: 'commit-standby' },
    ]);
  },
);
