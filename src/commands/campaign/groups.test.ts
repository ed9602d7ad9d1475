import { expect, it } from 'vitest';
import type { HitHost, HitRole } from '../../verdict/measure/events/hit-hosts.js';
import { analyse } from './analyse.js';
import type { Round } from './campaign.js';
import { groupRounds } from './groups.js';
import { renderCampaignSummary } from './report/terminal.js';
import { campaignByHand, cellByHand, roundByHand } from './testing/example.js';

function killHost(round: number, ms: number, ...roles: HitRole[]): Round {
  const nodes = [
    { name: `db${round}`, program: 'patroni' },
    { name: `etcd${round}`, program: 'etcd' },
  ];
  const host: HitHost = { nodes, spared: [], isKilled: true, roles };
  return roundByHand(round, ms, { hitHosts: [host] });
}

const ROUNDS = [killHost(1, 52_100, 'dcsLeader'), killHost(2, 44_100), killHost(3, 42_100), killHost(4, 47_200)];

it('says what died, and shows two groups of rounds as two', async () => {
  const options = { directory: 'reports/leader-kill', width: 80, color: false };
  const text = renderCampaignSummary(analyse(campaignByHand([cellByHand(ROUNDS)])), options);
  await expect(text).toMatchFileSnapshot('two-groups.txt');
});

it('has one group if only the names of the nodes differ, and none for rounds that do not count', () => {
  const rounds = [{ ...killHost(1, 52_100, 'dcsLeader'), leftOut: 'busy' }, ...ROUNDS.slice(1)];
  expect(groupRounds(rounds)).toEqual({
    common: ['a host with Patroni and etcd'],
    groups: [{ name: '', rounds: ROUNDS.slice(1) }],
  });
});
