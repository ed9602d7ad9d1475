import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { analyse } from '../checks/analyse.js';
import { leaderKill, scenario, steady } from '../judge/testing/cases.js';
import type { HistoryBuilder } from '../judge/testing/history.js';
import { knownBugsOf } from './known-bugs.js';

interface Run {
  patroni: string;
  failed: string;
  /** Steps that begin at 5 s, one a second, and the nodes that they hit. */
  faults: ({ fault: string; target: string } & Record<string, string>)[];
  history?: HistoryBuilder;
  stack?: ScenarioInput['stack'];
  change?: (event: HistoryEvent) => HistoryEvent;
}

function suspects({ patroni, failed, faults, history = steady(), stack = {}, change = (event) => event }: Run) {
  history.without(({ kind }) => kind === 'fault');
  for (const [step, { fault, target }] of faults.entries())
    history.fault({ fault, target, node: target, step, injection: step + 1 }, { effective: 5000 + 1000 * step });
  const events = history
    .events()
    .map((event) => (event.kind === 'run-start' ? { ...event, versions: { ...event.versions, patroni } } : event));
  const analysis = analyse(scenario({ stack, steps: faults as ScenarioInput['steps'] }), events.map(change));
  const check = { name: failed, verdict: 'fail' as const, expected: '', measured: '', evidence: [] };
  return knownBugsOf(analysis, [check]).flatMap(({ id, mayExplain }) => (mayExplain.length > 0 ? id : []));
}

const signal = (target: string, process: string, name: string) => ({ fault: 'process', target, process, signal: name });

describe('a known bug is offered as a cause', () => {
  it('not for a Patroni that stays down, but for a lost setting with a dot', () => {
    const run = {
      patroni: '4.0.7',
      failed: 'convergence',
      faults: [signal('patroni2', 'patroni', 'terminate')],
      stack: { postgresql: { 'myapp.tenant': 'blue' } },
    };
    const change = (event: HistoryEvent): HistoryEvent => {
      if (event.kind === 'config') return { ...event, free: { 'myapp.tenant': 'blue' } };
      return event.kind === 'final-read' ? { ...event, settings: { 'myapp.tenant': '' } } : event;
    };
    expect([suspects(run), suspects({ ...run, change })]).toEqual([[], ['dotted-setting-lost']]);
  });

  it("for a demotion while etcd has its majority, not for one after the quorum's loss", () => {
    const paused = (...members: string[]) =>
      suspects({
        patroni: '4.0.7',
        failed: 'timeline',
        history: leaderKill().log(9000, 'patroni1', 'demoting', 'Demoting self'),
        faults: members.map((target) => ({ fault: 'pause', target })),
      });
    expect([paused('etcd1'), paused('etcd1', 'etcd2')]).toEqual([['etcd-leader-freeze'], []]);
  });

  it.for([
    [2000, 'Demoting self (immediate-nolock)'],
    [9000, 'Demoting self (graceful)'],
  ] as const)('not for a demotion before the fault, or for a switchover: %s', ([ms, line]) => {
    const history = leaderKill().log(ms, 'patroni1', 'demoting', line);
    expect(
      suspects({ patroni: '4.0.7', failed: 'timeline', history, faults: [{ fault: 'pause', target: 'etcd1' }] }),
    ).toEqual([]);
  });

  it('only if the fault hit a node in the role that the bug needs', () => {
    const restarted = (node: string) =>
      suspects({
        patroni: '3.0.2',
        failed: 'lost-writes',
        history: leaderKill({ lost: 5, config: { patroni: { synchronousMode: true } } }),
        faults: [signal(node, 'patroni', 'kill')],
      });
    expect([restarted('patroni1'), restarted('patroni3')]).toEqual([['sync-patroni-restart'], []]);
  });

  it('not for the usual loss of a frozen leader that never leads again', () => {
    const frozen = (history: HistoryBuilder) =>
      suspects({ patroni: '3.0.2', failed: 'lost-writes', history, faults: [{ fault: 'pause', target: 'patroni1' }] });
    expect(frozen(leaderKill({ lost: 5 }))).toEqual([]);
    expect(frozen(leaderKill({ lost: 5 }).keyPut(40_000, 'patroni1'))).toEqual(['thawed-leader-takes-key-back']);
  });

  it('not for a check that failed because an expected harm stayed away', () => {
    const history = leaderKill({ config: { patroni: { synchronousMode: true } } });
    const faults = [signal('patroni1', 'patroni', 'kill')];
    expect(suspects({ patroni: '3.0.2', failed: 'lost-writes', history, faults })).toEqual([]);
  });
});
