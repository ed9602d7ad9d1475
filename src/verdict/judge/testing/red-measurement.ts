import { leaderKill, scenario, steady, STEADY_SCENARIO, withEnd } from './cases.js';
import { nameless, unanswered } from './changes.js';
import { history } from './history.js';
import { ELECTIONS } from './red-elections.js';
import { LOAD_BESIDE, onTwoRoutes } from './red-routes.js';
import { SERVER_SESSIONS } from './red-server-sessions.js';
import { SILENT_PROXIES } from './red-silent-proxies.js';
import { ETCD_DOWN, etcdDown, silentAround, standbyScenario, starting } from './red-histories.js';
import type { RedCase } from './red-cases.js';

const kill = leaderKill;

/** By check, the histories for the checks of the measurement itself. */
export const MEASUREMENT: Record<string, RedCase[]> = {
  baseline: [
    {
      what: 'too few writes before the fault',
      history: () => kill().without((event) => event.kind === 'write' && event.t < 5_000 && event.t % 30 !== 10),
      verdict: 'inconclusive',
      reason: /too light/,
    },
    {
      what: 'too short a time before the fault',
      history: () => kill().without((event) => event.kind === 'write' && event.t < 8_500),
      verdict: 'inconclusive',
      reason: /too short/,
    },
    {
      what: 'no load',
      history: () => kill().without((event) => event.kind === 'write'),
      verdict: 'inconclusive',
      reason: /no load/,
    },
  ],
  'fault-effective': [
    {
      what: 'never took effect',
      history: () => kill().without((event) => event.kind === 'fault' && event.stage === 'effective'),
      verdict: 'inconclusive',
      reason: /never took effect/,
    },
    {
      what: 'it ended before its heal',
      history: () => withEnd(kill(), { lapse: 'something else had started patroni1' }),
      verdict: 'inconclusive',
      reason: /did not last until its heal: something else had started patroni1/,
    },
    {
      what: 'its end could not be checked',
      history: () => withEnd(kill(), { unchecked: 'no answer' }),
      verdict: 'inconclusive',
      reason: /unknown whether it lasted/,
    },
    {
      what: 'its heal was not confirmed',
      history: () => kill().without((event) => event.kind === 'fault' && event.stage === 'healed'),
      verdict: 'inconclusive',
      reason: /heal was never proven/,
    },
    {
      what: 'never injected',
      history: () => kill().without((event) => event.kind === 'fault'),
      verdict: 'inconclusive',
      reason: /never injected/,
    },
    {
      what: 'its injection failed',
      history: () => kill().fault({ fault: 'kill', target: 'leader', node: 'patroni1' }, { failed: 10_500 }),
      verdict: 'inconclusive',
      reason: /it failed/,
    },
  ],
  observation: [
    {
      what: 'nothing observed',
      history: () => history().start().phase('tear-down', 1),
      verdict: 'inconclusive',
      reason: /neither the leader key/,
    },
    {
      what: 'a silent etcd watch',
      history: () => kill().gap('etcd-watch', 20_000, 20_600).gap('etcd-watch', 21_000, 21_600),
      verdict: 'inconclusive',
      reason: /blind for 1\.2 s/,
    },
    { what: 'a short gap of the watch', history: () => kill().gap('etcd-watch', 20_000, 20_600), verdict: 'pass' },
    {
      what: 'a silent etcd watch while etcd has its majority',
      scenario: ETCD_DOWN,
      history: () => etcdDown('etcd3'),
      verdict: 'inconclusive',
      reason: /blind for 3\.0 s/,
    },
    {
      what: 'a silent etcd watch while etcd has no majority',
      scenario: ETCD_DOWN,
      history: () => etcdDown('etcd2', 'etcd3'),
      verdict: 'pass',
    },
    ...ELECTIONS,
    { what: 'a long gap after the rejoin', history: () => kill().gap('etcd-watch', 39_000, 44_000), verdict: 'pass' },
    {
      what: 'a long gap after the first of two rounds',
      scenario: scenario({ rounds: 2 }),
      history: () => kill().gap('etcd-watch', 39_000, 44_000),
      verdict: 'inconclusive',
      reason: /blind for 5\.0 s/,
    },
    { what: 'a long gap before the fault', history: () => kill().gap('etcd-watch', 2_000, 9_000), verdict: 'pass' },
    {
      what: 'a node does not answer its probe',
      history: () => unanswered('patroni3'),
      verdict: 'inconclusive',
      reason: /probe of patroni3 was blind for 3\.\d s.*TIMEOUT/,
    },
    {
      what: 'no answer from the node that holds the leader key',
      scenario: STEADY_SCENARIO,
      history: () => unanswered('patroni1', false, steady()),
      verdict: 'pass',
    },
    {
      what: 'no answer from a node that does not hold the leader key',
      scenario: STEADY_SCENARIO,
      history: () => unanswered('patroni2', false, steady()),
      verdict: 'inconclusive',
    },
    { what: 'no answer from a node that is still starting', history: () => starting(15_000), verdict: 'pass' },
    { what: 'no answer for longer than a start takes', history: () => starting(18_000), verdict: 'inconclusive' },
    {
      what: 'no answer from a node that said it was shutting down',
      history: () => unanswered('patroni3', true),
      verdict: 'pass',
    },
    {
      what: 'no answer from a node whose log says that it is shutting down',
      history: () => unanswered('patroni3').log(12_000, 'patroni3', 'shutdown', 'LOG:  received fast shutdown request'),
      verdict: 'pass',
    },
    {
      what: 'no answer from a node that had shut down earlier',
      history: () =>
        unanswered('patroni3')
          .log(11_000, 'patroni3', 'shutdown', 'LOG:  received fast shutdown request')
          .log(11_500, 'patroni3', 'shutdown', 'LOG:  database system is shut down'),
      verdict: 'inconclusive',
    },
    {
      what: 'answers without a node name',
      history: () => nameless(),
      verdict: 'inconclusive',
      reason: /\d+ answers through HAProxy did not say which node gave them/,
    },
    { what: 'a few answers without a node name', history: () => nameless(40_000, 40_200), verdict: 'pass' },
    { what: 'no answer from the killed node', history: () => unanswered('patroni1'), verdict: 'pass' },
    {
      what: 'no answer from a frozen node, until a second after its thaw',
      scenario: standbyScenario('pause'),
      history: () => silentAround('pause', { lastMs: 14_100 }),
      verdict: 'pass',
    },
    {
      what: 'no answer for longer after a thaw',
      scenario: standbyScenario('pause'),
      history: () => silentAround('pause', { lastMs: 15_100 }),
      verdict: 'inconclusive',
      reason: /probe of patroni3 was blind for 1\.1 s/,
    },
    {
      what: 'no answer from another node after a thaw',
      scenario: standbyScenario('pause'),
      history: () => silentAround('pause', { node: 'patroni2', firstMs: 14_100, lastMs: 14_100 }),
      verdict: 'inconclusive',
      reason: /probe of patroni2 was blind/,
    },
    {
      what: 'no answer during a fault that spares the observer',
      scenario: standbyScenario('partition'),
      history: () => silentAround('partition', { lastMs: 12_100 }),
      verdict: 'inconclusive',
      reason: /probe of patroni3 was blind/,
    },
    {
      what: 'no answer after the heal of a fault that spares the observer',
      scenario: standbyScenario('partition'),
      history: () => silentAround('partition', { firstMs: 14_100, lastMs: 14_100 }),
      verdict: 'inconclusive',
      reason: /probe of patroni3 was blind/,
    },
    ...SILENT_PROXIES,
    {
      what: 'no answer during an unknown fault',
      scenario: standbyScenario('pause'),
      history: () => silentAround('evaporate', { lastMs: 12_100 }),
      verdict: 'inconclusive',
      reason: /probe of patroni3 was blind/,
    },
  ],
  'harness-health': [
    {
      what: 'late at the end of the outage',
      history: () => kill().loopDelay({ from: 30_000, to: 31_500, every: 500 }, 2_500),
      verdict: 'inconclusive',
      reason: /late by 2500 ms/,
    },
    {
      what: 'late by less than a tenth of the outage',
      history: () => kill().loopDelay({ from: 30_000, to: 31_500, every: 500 }, 120),
      verdict: 'pass',
    },
    {
      what: 'busy in the middle of the outage',
      history: () => kill().loopDelay({ from: 20_000, to: 20_500, every: 500 }, 900),
      verdict: 'pass',
    },
    {
      what: 'late in the middle of the outage',
      history: () => kill().loopDelay({ from: 20_000, to: 20_500, every: 500 }, 1_100),
      verdict: 'inconclusive',
    },
    {
      what: 'not measured',
      history: () => kill().without((event) => event.kind === 'loop-delay'),
      verdict: 'inconclusive',
    },
  ],
  'harness-load': [
    ...LOAD_BESIDE,
    {
      what: 'more connections than an application holds',
      history: () => kill().connections(12_000, { held: 24 }),
      verdict: 'inconclusive',
      reason: /held 24 connections/,
    },
    {
      what: 'a crowd of new sessions at one node',
      history: () => kill().connections(12_000, { newPerSecond: 26 }),
      verdict: 'inconclusive',
      reason: /opened 26 a second/,
    },
    {
      what: 'as many as allowed',
      history: () => kill().connections(12_000, { held: 23, newPerSecond: 25 }),
      verdict: 'pass',
    },
    {
      what: 'more connections than with a second route',
      history: () => onTwoRoutes().connections(12_000, { held: 29 }),
      verdict: 'inconclusive',
      reason: /held 29 connections/,
    },
    {
      what: 'as many as allowed with a second route',
      history: () => onTwoRoutes().connections(12_000, { held: 28, newPerSecond: 25 }),
      verdict: 'pass',
    },
    ...SERVER_SESSIONS,
  ],
};
