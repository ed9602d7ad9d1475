import { expect, it } from 'vitest';
import type { CampaignResult } from '../../../../src/commands/campaign/campaign.js';
import { down, REPORTS, succeed, succeedWithJson } from '../../support/cli.js';
import { kubectl, kubeLabUp, membersOf, ORDERS, startOn } from '../../support/kube.js';
import { labDown } from '../../support/lab.js';
import { skipWithout } from '../../support/platform.js';
import { withReducedLoad } from '../../support/reduced-load.js';
import { expectFailoverAndBack, LEADER_STOPS } from '../../support/short-game-day.js';

// Kubernetes and a Swarm each need both cores while they start.

it('pods are drilled with --kube', { timeout: 1_500_000 }, async (context) => {
  await skipWithout(context, 'conda');
  context.onTestFinished(() => labDown('short'));
  const lab = await kubeLabUp('short');
  // A pod that is gone before its Service has followed leaves connections hanging. One that lingers refuses them.
  for (const { name } of await membersOf(lab, ORDERS))
    await kubectl(lab, ORDERS, `exec ${name} -- sh -c`, 'echo sleep 4 >> /run/service/patroni/finish');
  await expectFailoverAndBack(startOn(lab, ORDERS, [...LEADER_STOPS, '--allow-faults', 'orders']));
});

it('a campaign runs on the node of `swarm`', async (context) => {
  await skipWithout(context, 'host-engine');
  context.onTestFinished(down);
  const manager = { DOCKER_HOST: await succeed(['swarm', '1']) };
  const campaign = ['campaign', withReducedLoad('leader-restart'), '--runs', '1', '--swarm', '--out', REPORTS];
  const { cells } = await succeedWithJson<CampaignResult>(campaign, manager);
  expect(cells[0]?.rounds).toMatchObject([{ verdict: 'pass', host: 'node1-worker' }]);
});
