import { FIRST_CLIENT_WRITER as writer } from '../../../history/client.js';
import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { AT, leaderKill, scenario } from './cases.js';
import { history, type HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';

interface Seen {
  fromMs?: number;
  /** When writes are back after the kill; null: never. */
  backMs?: number | null;
  /** How many of its first writes are missing at the end. */
  lost?: number;
  isDoubled?: boolean;
  broke?: { problem: string; lastLines: string[] };
}

/** leaderKill with the client `shop`, one of whose writes hangs from the kill until it is back. */
export function withClient({ fromMs = 2000, backMs = 40_000, lost = 0, isDoubled, broke }: Seen = {}): HistoryBuilder {
  const base = { unc: 0, src: 'shop', client: 'shop' };
  const builder = history().add({ ...base, kind: 'client-start', t: 900, writer, route: 'haproxy', settings: {} });
  let seq = 0;
  for (let t = fromMs; t <= AT.drain; t += 200) {
    if (t > AT.killed && t < (backMs ?? Infinity)) continue;
    builder.add({ ...base, kind: 'client-write', t, startMs: t - 5, seq: ++seq, outcome: 'ok' });
  }
  const outcome = backMs === null ? 'unanswered' : 'indeterminate';
  builder.add({ ...base, kind: 'client-write', t: backMs ?? AT.drain, startMs: AT.killed + 200, seq: 0, outcome });
  builder.add({ ...base, kind: 'client-end', t: AT.drain, ...broke });
  const rows: [number, number][] = lost < seq ? [[lost + 1, seq]] : [];
  const duplicated = isDoubled ? [{ writer, seq, times: 2 }] : [];
  for (const event of leaderKill().events())
    builder.add(
      event.kind === 'final-read' ? { ...event, present: { ...event.present, [writer]: rows }, duplicated } : event,
    );
  return builder;
}

const expecting = (clients: ScenarioInput['expect']['clients']) => scenario({}, { clients });
const failing = (what: string, seen: Seen, reason: RegExp, clients: Parameters<typeof expecting>[0] = {}): RedCase => ({
  what,
  scenario: expecting(clients),
  history: () => withClient(seen),
  verdict: 'fail',
  reason,
});

export const CLIENTS: RedCase[] = [
  failing('a client that does not recover', { backMs: null }, /shop had not recovered after 35.0 s/),
  failing('a client that recovers unexpectedly', {}, /shop recovered, which/, { shop: { recovers: false } }),
  failing('a client without an end to its limited outage', { backMs: null }, /had not recovered/, {
    shop: { recovers: 'any', outage: '< 60s' },
  }),
  failing(
    'a client that crashes where anything is expected',
    { broke: { problem: 'ended', lastLines: ['a', 'boom'] } },
    /ended; its last line: boom/,
    { all: { recovers: 'any' } },
  ),
  failing('a client that loses a write where the load may not', { lost: 1 }, /1 write while the database lost none/),
  failing('a client that loses more than its limit', { lost: 2 }, /lost: 2,/, { shop: { lost: '< 2' } }),
  failing('a client that only claims to write', { lost: Infinity }, /final leader has none/, { all: { lost: 'any' } }),
  failing('a client that doubles a write', { isDoubled: true }, /doubled: 1,/),
  failing('too long an outage of a client', {}, /outage: 30.0 s/, { all: { outage: '< 25s' } }),
  failing('too much excess of a client', {}, /excess: 8.9/, { shop: { excess: '< 5s' } }),
  failing('too long a hang of a client', {}, /longestHang: 29.8 s/, { shop: { longestHang: '< 5s' } }),
  failing('an error of a client', {}, /errors: 1,/, { shop: { errors: 0 } }),
  failing('a write of a client in doubt', {}, /inDoubt: 1,/, { shop: { inDoubt: 0 } }),
  {
    what: 'a client that had not written before the fault',
    history: () => withClient({ fromMs: 40_000 }),
    verdict: 'inconclusive',
    reason: /was down before the first fault already/,
  },
  {
    what: 'a client that is expected not to recover',
    scenario: expecting({ all: { recovers: true }, shop: { recovers: false, outage: '> 30s' } }),
    history: () => withClient({ backMs: null }),
    verdict: 'pass',
  },
];
