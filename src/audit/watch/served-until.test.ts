import { describe, expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { withServiceEnds } from './served-until.js';

const write = (startMs: number, t: number, outcome: 'ok' | 'rejected' = 'ok', writer = 0): NewEvent => ({
  kind: 'write',
  ...{ t, unc: 0, src: 'test', startMs, outcome, stage: 'execute', writer, seq: t },
});

/** The times of the last acknowledgements before an outage, and when each service ended. */
const endsOf = (...events: NewEvent[]) =>
  withServiceEnds(events, 100).flatMap((event) =>
    event.kind === 'write' && event.servedUntilMs !== undefined ? [[event.t, event.servedUntilMs]] : [],
  );

describe('the end of the service', () => {
  it('is between the last acknowledgement and the next attempt, which failed or hung until the end', () => {
    expect(endsOf(write(0, 4), write(100, 104), write(200, 210, 'rejected'), write(900, 904))).toEqual([[104, 152]]);
    expect(endsOf(write(0, 4), write(100, 904), write(200, 905))).toEqual([[4, 52]]);
  });

  it('is when an idle session was closed, if that came first', () => {
    const lost = (t: number, writer = 0): NewEvent => ({ kind: 'session-lost', t, unc: 0, src: 'test', writer });
    const [last, failed, back] = [write(100, 104), write(200, 210, 'rejected'), write(900, 904)];
    expect(endsOf(last, lost(130, 1), lost(150), lost(151), failed, back)).toEqual([[104, 150]]);
    expect(endsOf(last, failed, lost(250), back)).toEqual([[104, 152]]);
  });

  it('is not before a write that its server was at work on', () => {
    const lost: NewEvent = { kind: 'session-lost', t: 155, unc: 0, src: 'test', writer: 0 };
    const cutOff = (t: number) => ({ ...write(110, t, 'rejected'), code: 'CLOSED' });
    const around = [write(0, 4), write(900, 904)];
    expect(endsOf(...around, lost, cutOff(160))).toEqual([[4, 155]]);
    // The attempt waited for a new session when the server closed an idle one.
    expect(endsOf(...around, lost, { ...write(110, 320, 'rejected'), stage: 'connect' } as NewEvent)).toEqual([
      [4, 155],
    ]);
    // Ended by a proxy, long after the server fell silent.
    expect(endsOf(...around, cutOff(800))).toEqual([[4, 57]]);
  });

  it('is not dated while writes come at their pace, nor without an attempt after the last one', () => {
    expect(endsOf(write(0, 4), write(100, 104), write(150, 151, 'rejected'), write(200, 204))).toEqual([]);
  });

  it('is that of each route', () => {
    expect(endsOf(write(0, 4), write(0, 6, 'ok', 1), write(100, 900), write(102, 800, 'ok', 1))).toEqual([
      [4, 52],
      [6, 54],
    ]);
  });
});
