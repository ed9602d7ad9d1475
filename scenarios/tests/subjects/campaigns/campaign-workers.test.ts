import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, vi } from 'vitest';
import type { CampaignResult } from '../../../../src/commands/campaign/campaign.js';
import { processExists } from '../../../../src/core/process-identity.js';
import { sleep } from '../../../../src/core/wait.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ROLE_LABEL } from '../../../../src/infra/docker/labels.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { newestOfSeed, REPORTS, said, startCli } from '../../support/cli.js';
import { orphans, leftBy } from '../../support/engine.js';
import { withReducedLoad } from '../../support/reduced-load.js';

/** The process IDs of the workers that a campaign has started. */
async function workersOf({ pid }: ReturnType<typeof startCli>): Promise<number[]> {
  const { stdout } = await execa('pgrep', ['-P', String(pid), '-f', 'worker --queue']);
  return stdout.split('\n').map(Number);
}

it('a campaign loses nothing with a killed worker: another one runs its round, and each counts once', async () => {
  const options = ['--runs', '3', '--workers', '2', '--seed', '300', '--out', REPORTS, '--json'];
  const campaign = startCli(['campaign', withReducedLoad('leader-restart'), ...options]);
  // Both workers have a stack by the time of the first result, and one of them a round.
  await said(campaign, /\[\d\/3\]/);
  const [victim = 0] = await workersOf(campaign);
  process.kill(victim, 'SIGKILL');
  const { stdout, stderr } = await campaign;
  const { state, counts, cells, hosts } = JSON.parse(stdout) as CampaignResult;
  expect({ state, ...counts }, stderr).toMatchObject({ state: 'complete', asked: 3, done: 3, error: 0 });
  expect(cells[0]?.rounds.map(({ round, seed }) => [round, seed])).toEqual([
    [1, 300],
    [2, 301],
    [3, 302],
  ]);
  expect(hosts).toEqual([]);
  const directory = newestOfSeed(join(REPORTS, 'leader-restart', 'campaigns'), 300);
  for (const round of cells[0]?.rounds ?? []) {
    expect(existsSync(join(directory, round.directory, 'history.ndjson')), round.directory).toBe(true);
    expect(readFileSync(join(directory, round.directory, 'report.html'), 'utf8')).toContain('</html>');
  }
  expect(await leftBy(campaign.pid)).toEqual([]);
  expect((await orphans()).filter(({ run }) => run.includes(`.p${victim}.`))).toEqual([]);
});

it('a killed campaign takes its workers with it', async () => {
  const options = ['--runs', '3', '--workers', '1', '--seed', '320', '--out', REPORTS];
  const campaign = startCli(['campaign', withReducedLoad('leader-restart'), ...options]);
  await said(campaign, /\[1\/3\]/);
  const [worker = 0] = await workersOf(campaign);
  campaign.kill('SIGKILL');
  await vi.waitFor(() => expect(processExists(worker)).toBe(false), { timeout: 60_000, interval: 500 });
  expect(await leftBy(worker)).toEqual([]);
});

it('workers share out the scenarios of a run, and go on while the queue is away for a minute', async () => {
  const names = ['leader-restart', 'haproxy-kill', 'replica-kill'];
  const options = ['--workers', '2', '--seed', '310', '--out', REPORTS, '--json'];
  const run = startCli(['run', ...names.map((name) => withReducedLoad(name)), ...options]);
  await said(run, /\[1\/3\]/);
  const { docker } = await connectEngine();
  const queues = await docker.listContainers({ filters: { label: [`${ROLE_LABEL}=queue`] } });
  const queue = queues.find(({ Labels }) => Labels['patroni-chaos.run']?.includes(`.p${run.pid}.`));
  const container = docker.getContainer(queue?.Id ?? '');
  await container.pause();
  await said(run, /the queue does not answer/);
  await sleep(60_000);
  await container.unpause();
  const { stdout, stderr } = await run;
  const results = JSON.parse(stdout) as RunResult[];
  expect(results.map(({ scenario, seed }) => [scenario, seed]).sort(), stderr).toEqual([
    ['haproxy-kill', 310],
    ['leader-restart', 310],
    ['replica-kill', 310],
  ]);
  expect(readFileSync(join(REPORTS, 'index.html'), 'utf8')).toContain('haproxy-kill');
  expect(await leftBy(run.pid)).toEqual([]);
}, 600_000);
