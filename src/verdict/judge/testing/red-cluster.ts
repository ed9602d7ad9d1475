import { AT, leaderKill, scenario, steady } from './cases.js';
import { noFailover, seenOf, settingEdited, settingLost, spoilRead } from './changes.js';
import { history } from './history.js';
import { bootstrapped, noRead, secondRound } from './red-histories.js';
import type { RedCase } from './red-cases.js';

const kill = leaderKill;
const MADE = scenario({ steps: [] }, { leader: 'stays', writeOutage: 'none', timeline: 'same', bootstrap: 'clean' });

const NOT_WHOLE = {
  kind: 'waited',
  t: 44_000,
  unc: 0,
  src: 'runner',
  what: 'recovered',
  fromMs: 32_500,
  reached: false,
  saw: '1 synchronous standby to be named',
} as const;

/** By check, the histories for the checks of the state of the cluster. */
export const CLUSTER: Record<string, RedCase[]> = {
  leader: [
    {
      what: 'the expected winner took over',
      scenario: scenario({}, { winner: 'patroni2' }),
      history: kill,
      verdict: 'pass',
    },
    {
      what: 'another node than the expected winner took over',
      scenario: scenario({}, { winner: 'patroni3' }),
      history: kill,
      verdict: 'fail',
      reason: /patroni2 took over from patroni1. The scenario expects patroni3/,
    },
    {
      what: 'it stayed, and a change was expected',
      history: () => steady(),
      verdict: 'fail',
      reason: /patroni1 is still the leader/,
    },
    {
      what: 'it changed, and was expected to stay',
      scenario: scenario({}, { leader: 'stays' }),
      history: kill,
      verdict: 'fail',
      reason: /patroni2 took over from patroni1/,
    },
    {
      what: 'it changed and changed back',
      scenario: scenario({}, { leader: 'stays' }),
      history: () => kill().keyPut(40_000, 'patroni1').log(40_400, 'patroni1', 'accepting'),
      verdict: 'fail',
      reason: /was the leader for a while/,
    },
    {
      what: 'no replica took over',
      history: () => noFailover(),
      verdict: 'fail',
      reason: /No node took over from patroni1 \(after 30\.0 s of waiting: no node has the leader key\)/,
    },
    {
      what: 'unknown leader',
      history: () =>
        kill().without((event) => event.kind === 'leader-key' || event.kind === 'probe' || event.kind === 'write'),
      verdict: 'inconclusive',
    },
    {
      what: 'the watch was blind, and the final read confirms the new leader',
      history: () => kill().gap('etcd-watch', 28_000, 29_500),
      verdict: 'pass',
    },
    {
      what: 'the watch was blind',
      scenario: scenario({ steps: [] }, { leader: 'stays' }),
      history: () => steady().gap('etcd-watch', 12_000, 13_500),
      verdict: 'inconclusive',
      reason: /etcd-watch was blind/,
    },
  ],
  timeline: [
    {
      what: 'one higher, and expected to stay',
      scenario: scenario({}, { timeline: 'same' }),
      history: kill,
      verdict: 'fail',
      reason: /from 1 to 2/,
    },
    { what: 'the same, and expected to be higher', history: () => steady(), verdict: 'fail' },
    { what: 'unknown timeline', history: () => history().start().phase('tear-down', 1), verdict: 'inconclusive' },
  ],
  rejoin: [
    {
      what: 'by means that the scenario does not allow',
      scenario: scenario({}, { rejoin: { means: ['basebackup', 'restart'] } }),
      history: kill,
      verdict: 'fail',
      reason: /came back by rewind, not by basebackup or restart/,
    },
    {
      what: 'too slow',
      scenario: scenario({}, { rejoin: { within: '5s' } }),
      history: kill,
      verdict: 'fail',
      reason: /only 5\.50 s after its heal/,
    },
    { what: 'in time', scenario: scenario({}, { rejoin: { within: '6s' } }), history: kill, verdict: 'pass' },
    {
      what: 'sooner than the hazard allows',
      scenario: scenario({}, { rejoin: { notBefore: '18s' } }),
      history: kill,
      verdict: 'fail',
      reason: /hazard did not show/,
    },
    {
      what: 'never',
      scenario: scenario({}, { rejoin: {} }),
      history: () =>
        kill()
          .without((event) => event.t > AT.healed && seenOf('patroni1', event))
          .replica('patroni1', { from: 40_000, to: AT.drain }, 1, null),
      verdict: 'fail',
      reason: /never streamed again/,
    },
    {
      what: 'in the second round',
      scenario: scenario({ rounds: 2 }, { rejoin: {} }),
      history: secondRound,
      verdict: 'pass',
    },
    {
      what: 'not in the second round',
      scenario: scenario({ rounds: 2 }, { rejoin: {} }),
      history: () =>
        secondRound()
          .without((event) => event.t > 40_000 && seenOf('patroni3', event))
          .replica('patroni3', { from: 40_100, to: AT.drain }, 1, null),
      verdict: 'fail',
      reason: /patroni3 was healed and never streamed again/,
    },
    {
      what: 'never healed',
      scenario: scenario({}, { rejoin: {} }),
      history: () => kill().without((event) => event.kind === 'fault' && event.stage.startsWith('heal')),
      verdict: 'inconclusive',
    },
  ],
  bootstrap: [
    { what: 'one initdb, two copies', scenario: MADE, history: () => bootstrapped(), verdict: 'pass' },
    {
      what: 'two nodes ran initdb',
      scenario: MADE,
      history: () => bootstrapped({ patroni3: 'initialized' }),
      verdict: 'fail',
      reason: /2 nodes made a cluster \(patroni1, patroni3\)/,
    },
    {
      what: 'one base backup too many',
      scenario: MADE,
      history: () => bootstrapped().log(910, 'patroni2', 'basebackup-done'),
      verdict: 'fail',
      reason: /patroni2 took 2 base backups/,
    },
    {
      what: 'an unused slot',
      scenario: MADE,
      history: () =>
        bootstrapped(
          {},
          {
            slots: [
              { name: 'patroni2', active: true },
              { name: 'patroni3', active: false },
            ],
          },
        ),
      verdict: 'fail',
      reason: /^patroni3 has no active slot\.$/,
    },
    {
      what: 'two system identifiers',
      scenario: MADE,
      history: () => bootstrapped({}, { systems: { patroni1: '7', patroni2: '7', patroni3: '8' } }),
      verdict: 'fail',
      reason: /2 system identifiers/,
    },
    {
      what: 'no initialise key',
      scenario: MADE,
      history: () => bootstrapped({}, { initialize: [] }),
      verdict: 'fail',
      reason: /0 initialise keys/,
    },
    {
      what: "another cluster's initialise key",
      scenario: MADE,
      history: () => bootstrapped({}, { initialize: ['9'] }),
      verdict: 'fail',
      reason: /names 9, which no node has/,
    },
    { what: 'the cluster was not inspected', scenario: MADE, history: () => steady(), verdict: 'inconclusive' },
  ],
  convergence: [
    {
      what: 'a member could not be read',
      history: () => noRead('patroni3')(kill()),
      verdict: 'fail',
      reason: /patroni3 could not be read/,
    },
    {
      what: 'a member has fewer rows',
      history: () => spoilRead(kill(), 'patroni3', { present: { '0': [[1, 5]] } }),
      verdict: 'fail',
      reason: /patroni3 has 5 rows, the leader/,
    },
    {
      what: 'a member is on an old timeline',
      history: () => spoilRead(kill(), 'patroni1', { timeline: 1 }),
      verdict: 'fail',
      reason: /patroni1 is on timeline 1, not 2/,
    },
    {
      what: 'a member that the scenario never healed could not be read',
      scenario: scenario({ steps: [{ fault: 'kill', target: 'leader' }] }),
      history: () =>
        noRead('patroni1')(kill()).without((event) => event.kind === 'fault' && event.stage.startsWith('heal')),
      verdict: 'inconclusive',
      reason: /patroni1 was still away/,
    },
    { what: 'the leader could not be read', history: () => noRead('patroni2')(kill()), verdict: 'inconclusive' },
    {
      what: 'a member has lost a setting',
      history: () => settingLost(),
      verdict: 'fail',
      reason: /^At the end patroni1 no longer has postgresql\.myapp\.tenant = blue\.$/,
    },
    {
      what: 'a member has lost a setting on a busy machine',
      history: () => settingLost().machine({ from: 20_000, to: 34_000 }),
      verdict: 'fail',
    },
    { what: 'a command has changed the setting', history: () => settingEdited([30_500, 'red']), verdict: 'pass' },
    { what: 'the DCS lost the setting outside a step', history: () => settingEdited([35_000, '']), verdict: 'fail' },
    {
      what: 'a command has changed the setting, and set it back',
      history: () => settingEdited([30_500, 'red'], [30_700, 'blue']),
      verdict: 'fail',
    },
    {
      what: 'a command has wiped the DCS, and the setting did not come back',
      history: () => settingEdited([30_500, null], [30_700, '']),
      verdict: 'fail',
    },
    {
      what: 'a step has changed the setting for good',
      scenario: scenario({
        steps: [
          { fault: 'kill', target: 'leader' },
          { heal: 'all' },
          { configure: { postgresql: { parameters: { 'myapp.tenant': 'red' } } }, keep: true },
        ],
      }),
      history: () => settingLost(),
      verdict: 'pass',
    },
    { what: 'a member has other settings after a major upgrade', history: () => settingLost('7002'), verdict: 'pass' },
    {
      what: 'two primaries',
      history: () => spoilRead(kill(), 'patroni3', { inRecovery: false }),
      verdict: 'fail',
      reason: /patroni3 is a primary as well/,
    },
    {
      what: 'the same rows, but the cluster did not become healthy',
      history: () => kill().add(NOT_WHOLE),
      verdict: 'fail',
      reason: /did not become healthy.*1 synchronous standby/,
    },
    {
      what: 'the cluster did not become healthy on a busy machine',
      history: () => kill().machine({ from: 20_000, to: 40_000 }).add(NOT_WHOLE),
      verdict: 'fail',
      reason: /did not become healthy.*1 synchronous standby/,
    },
    {
      what: 'the cluster did not become healthy while the machine stalled',
      history: () => kill().stall({ from: 32_000, to: 40_000 }).add(NOT_WHOLE),
      verdict: 'inconclusive',
      reason: /could not keep up.*did not become healthy/,
    },
  ],
};
