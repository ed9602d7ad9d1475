import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { ENDED_WITH_IT } from '../../../scenario/faults/proofs.js';
import { onUsersCluster } from '../../../scenario/file/testing/users-cluster.js';
import { renderMarkdown } from '../../report/run-document.js';
import { judge } from '../../judge/judge.js';
import { AT, frozenLeader, leaderKill } from '../../judge/testing/cases.js';
import type { RunResult } from '../../explain/run-result.js';
import { tellRun } from '../../judge/testing/tell-run.js';
import type { Check } from '../result.js';

const checkOf = ({ checks }: RunResult, name: string): Check | undefined => checks.find((one) => one.name === name);

/** The history with SIGKILL of Patroni as its fault. */
function patroniKilled(events: readonly HistoryEvent[], proof: string): HistoryEvent[] {
  return events.map((event) => (event.kind === 'fault' ? { ...event, fault: 'process', step: 0, proof } : event));
}

const DEATH: HistoryEvent = {
  kind: 'container',
  id: -1,
  t: AT.killed + 200,
  unc: 0,
  src: '',
  node: 'patroni1',
  action: 'die',
};

describe('patroni-kill', () => {
  const failover = (proof: string, ...more: HistoryEvent[]) => [
    ...patroniKilled(leaderKill().events(), proof),
    ...more,
  ];

  it('takes a failover where the container ends with Patroni', async () => {
    const events = failover('pid 7 gone', DEATH);
    const result = judge(await onUsersCluster('patroni-kill'), events);
    expect([result.verdict, result.cause, result.act]).toEqual(['pass', null, null]);
    expect(renderMarkdown(result, events)).toMatch(/main process .* of patroni1/);
  });

  it('does not take the death that a later fault causes for that of a main process', async () => {
    const later = { kind: 'fault', fault: 'kill', injection: 2, stage: 'journaled', target: 'patroni1' } as const;
    const events = failover(
      'pid 7 gone',
      { ...later, id: -2, t: DEATH.t - 50, unc: 0, src: '', node: 'patroni1' },
      DEATH,
    );
    expect(renderMarkdown(judge(await onUsersCluster('patroni-kill'), events), events)).not.toContain('main process');
  });

  it('takes a failover where the host has seen PostgreSQL end with Patroni', async () => {
    const events = failover('pid 7 gone; pg has the restart policy no; PostgreSQL has ended with it');
    expect(judge(await onUsersCluster('patroni-kill'), events).verdict).toBe('pass');
  });

  it.each([
    ['Restart=on-failure KillMode=mixed', 'pass', 'patroni2 took over'],
    [
      'Restart=no KillMode=mixed',
      'fail',
      'patroni.service has Restart=no, so nothing started Patroni again on patroni1',
    ],
    ['Restart=always KillMode=process', 'fail', 'patroni.service did not bring Patroni back on patroni1 before'],
  ])('with %s, a failover is a %s', async (unit, verdict, said) => {
    const result = judge(await onUsersCluster('patroni-kill'), failover(`pid 7 gone; patroni.service has ${unit}`));
    expect(result.verdict).toBe(verdict);
    expect(tellRun(result)).toContain(said);
  });

  it('fails a failover where the container went on, and one that the user has ruled out', async () => {
    const scenario = await onUsersCluster('patroni-kill');
    expect(judge(scenario, failover('pid 7 gone')).verdict).toBe('fail');
    expect(judge({ ...scenario, isBuiltIn: undefined }, failover('pid 7 gone', DEATH)).verdict).toBe('fail');
  });

  it('does not take the silence of that container for a blind probe', async () => {
    const silent = Array.from({ length: 20 }, (_, index): HistoryEvent => {
      const t = AT.killed + 1000 * (index + 1);
      const probe = {
        kind: 'probe',
        id: -2 - index,
        t,
        unc: 0,
        src: '',
        startMs: t - 900,
        target: 'patroni1',
      } as const;
      return { ...probe, outcome: 'rejected', stage: 'connect', code: 'TIMEOUT' };
    });
    const result = judge(await onUsersCluster('patroni-kill'), failover(`pid 7 gone; ${ENDED_WITH_IT}`, ...silent));
    expect([result.verdict, result.cause]).toEqual(['pass', null]);
  });

  it('fails a node that does not come back with its container', async () => {
    const isOfReturn = (event: HistoryEvent) =>
      event.t > AT.healing && event.kind !== 'fault' && JSON.stringify(event).includes('"patroni1"');
    const events = failover('pid 7 gone', DEATH).filter((event) => !isOfReturn(event));
    expect(checkOf(judge(await onUsersCluster('patroni-kill'), events), 'convergence')?.verdict).toBe('fail');
  });

  it('fails two primaries, and names the unit as their cause', async () => {
    const events = patroniKilled(
      frozenLeader().events(),
      'pid 7 gone; patroni@17-a.service has Restart=no KillMode=process',
    );
    const { verdict, cause, splitBrain } = judge(await onUsersCluster('patroni-kill'), events);
    expect([verdict, splitBrain.unit]).toEqual(['fail', 'patroni@17-a.service']);
    expect(cause).toMatch(/^patroni1 .* patroni@17-a.service has Restart=no/);
  });
});

it("our figure for an outage gives way to what the user's timers and route explain", async () => {
  const limitOf = async (ttlMs: number) => {
    const events = leaderKill({ config: { patroni: { ttlMs } } }).events();
    return checkOf(judge(await onUsersCluster('sync-leader-kill'), events), 'write-outage')?.expected;
  };
  expect([await limitOf(20_000), await limitOf(60_000)]).toEqual(['< 35s', '< 75s']);
});
