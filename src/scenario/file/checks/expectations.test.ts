import { describe, expect, it } from 'vitest';
import { scenarioSchema, type ScenarioInput } from '../schema.js';
import { ANY, context, type Steps, issuesOf, cutReplica, healAll, killLeader, quorumLost } from '../testing/issues.js';
import { expectationIssues } from './expectations.js';

const NO_LEADER_FAULT = 'a fault on the leader or the DCS, by which the leader can lose its key,';
const NO_BOUNDS =
  'writeOutage: expected none, any or a length, since no fault on the leader has an outage with bounds, ' +
  'got predicted';

describe('expectations', () => {
  it.each<[string, Steps, ScenarioInput['expect']]>([
    ['a failover', [killLeader, healAll], { leader: 'changes', writeOutage: 'predicted', timeline: '+1', rejoin: {} }],
    ['a quiet run', [{ wait: '5s' }], { leader: 'stays', writeOutage: 'none', timeline: 'same' }],
    [
      'a replica that rejoins',
      [cutReplica, healAll],
      { leader: 'stays', writeOutage: 'none', rejoin: { means: 'restart' } },
    ],
    // The same node promotes again once etcd is back.
    [
      'a new timeline with the old leader',
      [quorumLost, healAll],
      { leader: 'stays', writeOutage: 'any', timeline: '+1' },
    ],
    ['there and back again', [killLeader, healAll, killLeader, healAll], { leader: 'any', writeOutage: 'any' }],
    [
      'a rejoin of the leader after a fault on the DCS',
      [{ fault: 'kill', target: 'dcs-leader' }, killLeader, healAll],
      { leader: 'changes', writeOutage: 'predicted', rejoin: {} },
    ],
    [
      'a leader that is promoted again',
      [{ fault: 'kill', target: 'leader', hold: '30s' }, healAll],
      { leader: 'stays', writeOutage: 'any', timeline: '+1' },
    ],
    [
      'a leader named by its node',
      [{ ...killLeader, target: 'patroni1' }],
      { leader: 'changes', writeOutage: 'predicted' },
    ],
  ])('takes %s', (_what, steps, expected) => {
    expect(issuesOf(steps, expected)).toEqual([]);
  });

  it.each<[string, Steps, ScenarioInput['expect'], string[]]>([
    [
      'a failover without a new leader',
      [killLeader],
      { ...ANY, leader: 'stays' },
      ['leader: expected changes or any, since step 1 waits until-failover, got stays'],
    ],
    [
      'a new leader without a reason',
      [cutReplica],
      { ...ANY, leader: 'changes' },
      [`leader: expected stays or any without ${NO_LEADER_FAULT} got changes`],
    ],
    [
      'a new leader on the old timeline',
      [killLeader],
      { leader: 'changes', writeOutage: 'any', timeline: 'same' },
      ['timeline: expected "+1" or any, since a new leader begins a new timeline, got same'],
    ],
    [
      'a new timeline without a promotion',
      [cutReplica],
      { ...ANY, leader: 'stays', timeline: '+1' },
      ['timeline: expected same or any, since only a promotion begins a new timeline and the leader stays, got "+1"'],
    ],
    [
      'one new timeline for two failovers',
      [killLeader, healAll, killLeader],
      { ...ANY, timeline: '+1' },
      ['timeline: expected any, since each of 2 failovers begins a new timeline, got "+1"'],
    ],
    [
      'a failover without an outage',
      [killLeader],
      { ...ANY, writeOutage: 'none' },
      ['writeOutage: expected predicted, any or a length, since step 1 waits until-failover, got none'],
    ],
    [
      'a new leader without an outage',
      [{ fault: 'kill', target: 'patroni1' }],
      { leader: 'changes', writeOutage: 'none' },
      ['writeOutage: expected predicted, any or a length, since the leader changes, got none'],
    ],
    [
      'a dead leader without an outage',
      [{ fault: 'stop', target: 'leader' }],
      { ...ANY, writeOutage: 'none' },
      ['writeOutage: expected predicted, any or a length, since step 1 takes the leader away, got none'],
    ],
    ['a predicted outage without a reason', [cutReplica], { ...ANY, writeOutage: 'predicted' }, [NO_BOUNDS]],
    [
      'a predicted outage without a rule for it',
      [quorumLost, healAll],
      { ...ANY, writeOutage: 'predicted' },
      [NO_BOUNDS],
    ],
    [
      'a rejoin of nothing',
      [{ wait: '5s' }],
      { ...ANY, rejoin: {} },
      ['rejoin: expected a fault or a command after which a node can rejoin, got none'],
    ],
    [
      'a rejoin without a heal',
      [killLeader],
      { ...ANY, rejoin: {} },
      ['rejoin: expected a heal of step 1 for its target to rejoin after, got none: add `- heal: all`'],
    ],
    [
      'a rejoin where another fault is healed',
      [killLeader, { ...cutReplica, id: 'cut' }, { heal: 'cut' }],
      { ...ANY, rejoin: {} },
      ['rejoin: expected a heal of step 1 for its target to rejoin after, got none: add `- heal: all`'],
    ],
    [
      'a rejoin that would have to be both late and soon',
      [killLeader, healAll],
      { ...ANY, rejoin: { notBefore: '60s', within: '20s' } },
      ['rejoin.notBefore: expected less than within (20s), got 60s: nothing could be both'],
    ],
    [
      'a rejoin of etcd',
      [quorumLost, healAll],
      { ...ANY, rejoin: {} },
      ['rejoin: expected a Patroni node as the first target, since rejoin is about PostgreSQL, got dcs-majority'],
    ],
    [
      'a rewind on one timeline',
      [cutReplica, healAll],
      { ...ANY, timeline: 'same', rejoin: { means: 'rewind' } },
      [
        'rejoin.means: expected restart, basebackup or any, since pg_rewind needs another timeline and it stays, ' +
          'got rewind',
      ],
    ],
  ])('refuses %s', (_what, steps, expected, messages) => {
    expect(issuesOf(steps, expected)).toEqual(messages.map((message) => `expect.${message}`));
  });

  it('refuses to wait for a failover that nothing brings about', () => {
    expect(issuesOf([{ ...cutReplica, hold: 'until-failover' }])).toEqual([
      `steps.0.hold: expected ${NO_LEADER_FAULT} for until-failover to end, got none`,
    ]);
    expect(issuesOf([{ wait: 'until-failover' }, killLeader])).toEqual([
      `steps.0.wait: expected ${NO_LEADER_FAULT} for until-failover to end, got none`,
    ]);
    // Patroni #1347: a leader that only loses its replicas keeps its key.
    expect(issuesOf([{ fault: 'partition', target: 'leader', from: 'all-replicas', hold: 'until-failover' }])).toEqual([
      `steps.0.hold: expected ${NO_LEADER_FAULT} for until-failover to end, got none`,
    ]);
  });

  it('refuses waits that a fault in force keeps from ending', () => {
    const inVain = (steps: Steps) =>
      issuesOf(steps).map((text) => text.replace(/^(\S+) expected a heal of (.*), got none$/, '$1 $2'));
    expect(inVain([{ fault: 'kill', target: 'any-replica', hold: 'until-recovered' }, healAll])).toEqual([
      'steps.0.hold: step 1 before until-recovered, since it waits for every node',
    ]);
    expect(inVain([{ ...quorumLost, hold: 'until-failover' }, healAll])).toEqual([
      'steps.0.hold: step 1 before until-failover, since no node can take the leader key without a majority of the DCS',
    ]);
    const maintenance = { fault: 'operation', operation: 'maintenance', target: 'leader' } as const;
    expect(inVain([maintenance, killLeader, healAll])).toEqual([
      'steps.1.hold: step 1 before until-failover, since Patroni fails over to no node in maintenance mode',
    ]);
    expect(issuesOf([killLeader, healAll, { wait: 'until-recovered' }])).toEqual([]);
  });

  it('takes two replicas that die one after the other', () => {
    const replicaDies = { fault: 'kill', target: 'any-replica', hold: '10s' } as const;
    expect(issuesOf([replicaDies, replicaDies, healAll])).toEqual([]);
    // There are only two.
    expect(issuesOf([replicaDies, replicaDies, replicaDies, healAll])).toHaveLength(1);
  });
});

it('refuses several rounds with a node that never rejoins', () => {
  const never = { name: 'x', title: 'X', steps: [killLeader, healAll], expect: { ...ANY, rejoin: 'never' } };
  const issues = (rounds: number) => expectationIssues(scenarioSchema.parse({ ...never, rounds }), context);
  expect(issues(1)).toEqual([]);
  expect(issues(2)[0]?.message).toMatch(/^expected one round/);
});
