import { describe, expect, it } from 'vitest';
import { BaselineError, EnvironmentError } from '../../core/errors.js';
import type { HistoryEvent } from '../../history/events.js';
import { explainByMachine } from './busy-machine.js';

const WAITED = new EnvironmentError('waited 30 s for the first read', { code: 'WAIT_TIMEOUT' });
const BUSY = { cpuStalledShare: 0.97, idleShare: 0.01 };
const QUIET = { cpuStalledShare: 0.1, idleShare: 0.7 };
const FAULTS: HistoryEvent = { id: 9, kind: 'phase', t: 1500, unc: 0, src: 'runner', phase: 'faults' };

/** One period of a second after another; the first ends at 1 s. */
function periods(...pressures: object[]): HistoryEvent[] {
  return pressures.map((pressure, index) => ({
    ...{ id: index, kind: 'machine' as const, t: (index + 1) * 1000, unc: 1000, src: 'machine', periodMs: 1000 },
    ...pressure,
  }));
}

describe('a wait of the bring-up that ran out', () => {
  it('is inconclusive on a machine that was saturated for most of the last 10 s', () => {
    const seen = explainByMachine(WAITED, periods(QUIET, BUSY, BUSY), 3000);
    expect(seen).toBeInstanceOf(BaselineError);
    expect(seen.message).toBe(
      'this machine could not keep up, so no fault was injected: no core was to spare for 2.00 s of the last 3.00 s. ' +
        'waited 30 s for the first read',
    );
  });

  it('stays an error of the environment on a quiet machine, and where nothing was measured', () => {
    expect(explainByMachine(WAITED, periods(QUIET, QUIET, BUSY), 3000)).toBe(WAITED);
    expect(explainByMachine(WAITED, [], 3000)).toBe(WAITED);
  });

  it("is inconclusive where only the engine's machine was saturated, or its load is unknown", () => {
    const starved = { ...QUIET, engine: { periodMs: 1000, ...BUSY } };
    expect(explainByMachine(WAITED, periods(starved, starved), 2000).message).toContain('no core was to spare');
    const unknown = { ...QUIET, engine: null };
    expect(explainByMachine(WAITED, periods(unknown, unknown), 2000).message).toMatch(
      /^the machine may not have kept up, so no fault was injected: the engine's load is unknown for 2.00 s of/,
    );
  });

  it('stays an error where a node has ended by itself', () => {
    const text =
      'waited 18 s for a leader, last saw: patroni1 silent\netcd1 exited with code 1; its last log lines:\n  x';
    const ended = new EnvironmentError(text, { code: 'WAIT_TIMEOUT' });
    expect(explainByMachine(ended, periods(BUSY, BUSY, BUSY), 3000)).toBe(ended);
  });

  it('is not explained by pressure of more than 10 s ago', () => {
    const old = periods(...Array<object>(15).fill(BUSY), ...Array<object>(8).fill(QUIET));
    expect(explainByMachine(WAITED, old, 23_500)).toBe(WAITED);
  });

  it('stays as it is for any other error, and once faults have begun', () => {
    const refused = new EnvironmentError('port taken', { code: 'PORT_TAKEN' });
    expect(explainByMachine(refused, periods(BUSY, BUSY), 2000)).toBe(refused);
    expect(explainByMachine(WAITED, [...periods(BUSY, BUSY), FAULTS], 2000)).toBe(WAITED);
  });
});

describe('a fault that did not take effect', () => {
  const failed = (cause: Error) =>
    new EnvironmentError('bandwidth on patroni2 did not take effect', { code: 'FAULT_FAILED', cause });
  const late = failed(new EnvironmentError('not finished within 15000 ms', { code: 'TIMEOUT' }));

  it('in time is inconclusive on a saturated machine, which may have injected it', () => {
    const seen = explainByMachine(late, [...periods(BUSY, BUSY), FAULTS], 2000);
    expect(seen).toBeInstanceOf(BaselineError);
    expect(seen.message).toBe(
      'this machine could not keep up: no core was to spare for 2.00 s of the last 2.00 s. ' +
        'bandwidth on patroni2 did not take effect',
    );
  });

  it('stays an error on a quiet machine, and for any other cause', () => {
    expect(explainByMachine(late, [...periods(QUIET, QUIET), FAULTS], 2000)).toBe(late);
    const refused = failed(new Error('no such module'));
    expect(explainByMachine(refused, [...periods(BUSY, BUSY), FAULTS], 2000)).toBe(refused);
  });
});

it.each([WAITED, new BaselineError('lower the load')])('a suspension takes the place of "$message"', (failure) => {
  const seen = explainByMachine(failure, periods(QUIET, QUIET), 22_000);
  expect(seen).toMatchObject({ exitCode: 2, message: 'patroni-chaos was suspended for 20.0 s' });
});
