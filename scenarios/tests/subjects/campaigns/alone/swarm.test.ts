import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import type { CampaignResult } from '../../../../../src/commands/campaign/campaign.js';
import { connectEngine, type Engine } from '../../../../../src/infra/docker/engine.js';
import { listResources } from '../../../../../src/infra/docker/sweep.js';
import { REPORTS, said, startCli } from '../../../support/cli.js';
import { orphans } from '../../../support/engine.js';
import { skipWithout } from '../../../support/platform.js';
import { withReducedLoad } from '../../../support/reduced-load.js';

const WORKERS = { label: ['com.docker.swarm.service.name=patroni-chaos-workers'] };

describe('a campaign on a Swarm of two engines', () => {
  let manager: Engine;
  let isStarted = false;
  const start = (...args: string[]) => startCli(args, { DOCKER_HOST: manager.url });
  const campaign = (...args: string[]) =>
    start('campaign', withReducedLoad('leader-restart'), '--swarm', '--out', REPORTS, ...args);
  const nothingLeft = async () => {
    expect(await manager.docker.listServices()).toEqual([]);
    expect(await listResources(manager.docker)).toEqual([]);
  };

  // Only the hook of a test can skip it with a reason.
  beforeEach(async (context) => {
    await skipWithout(context, 'host-engine');
    if (isStarted) return;
    isStarted = true;
    const { stdout, stderr } = await startCli(['swarm', '2']);
    expect(stdout, stderr).toMatch(/^unix:/);
    manager = await connectEngine({ DOCKER_HOST: stdout });
  }, 600_000);
  afterAll(async () => {
    if (!isStarted) return;
    expect((await startCli(['down'])).stdout).toContain('removed');
    expect(await orphans()).toEqual([]);
  });

  it('counts each round once, although a worker is killed', async () => {
    const running = campaign('--runs', '4', '--seed', '400', '--json');
    await said(running, /\[\d\/4\]/);
    const [worker] = await manager.docker.listContainers({ filters: WORKERS });
    await manager.docker.getContainer(worker?.Id ?? '').kill();
    const { stdout, stderr } = await running;
    const { state, counts, cells } = JSON.parse(stdout) as CampaignResult;
    expect({ state, ...counts }, stderr).toMatchObject({ state: 'complete', asked: 4, done: 4, error: 0 });
    expect(cells[0]?.rounds.map(({ seed }) => seed)).toEqual([400, 401, 402, 403]);
    expect(new Set(cells[0]?.rounds.map(({ host }) => host)), stderr).toEqual(
      new Set(['node1-worker', 'node2-worker']),
    );
    expect(stderr).toContain('non-zero exit (137)');
    await nothingLeft();
  });

  it('leaves nothing behind when it is killed, once the next command has run', async () => {
    const killed = campaign('--runs', '2');
    const stacks = () => manager.docker.listContainers({ filters: { label: ['com.docker.compose.project'] } });
    await expect.poll(stacks, { timeout: 120_000 }).not.toEqual([]);
    killed.kill('SIGKILL');
    await killed;
    expect((await start('down')).stdout).toContain('removed the workers of a campaign');
    await nothingLeft();
  });
});
