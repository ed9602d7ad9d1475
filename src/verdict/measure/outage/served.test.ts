import { expect, it } from 'vitest';
import { seededRandom } from '../../../core/random.js';
import type { HistoryEvent, Write } from '../../../history/events.js';
import { upgradeHistory } from '../../../history/upgrade.js';
import { indexFacts } from '../events/facts.js';
import { outageBounds, writeOutagesOf } from './write-outage.js';

const [DOWN_MS, END_MS, PACE_MS] = [2000, 60_000, 50];
/** The pool has four places and a spare one. The probes follow, one for each host of the list. */
const [SPARE, FIRST_PROBE] = [4, 5];

/** What the old leader does with a new session, as a client with a list of hosts finds it. */
const OLD_LEADERS = ['hangs', 'silent', 'refuses'] as const;

/** A failover on a list of hosts, as earlier releases recorded it, and when libpq gets through again. */
function failover(seed: number): { events: HistoryEvent[]; backMs: number } {
  const random = seededRandom(seed);
  const draw = (count: number): number => Math.floor(random() * count);
  const [state, oldPlace] = [OLD_LEADERS[draw(3)], draw(3)];
  const newPlace = (oldPlace + 1 + draw(2)) % 3;
  const [promotedMs, healMs] = [DOWN_MS + 600 + draw(20_000), 30_000 + draw(20_000)];
  // An old leader that hangs may also die before the heal, without a word to its sessions.
  const diesMs = draw(3) === 0 ? promotedMs + 2000 + draw(5000) : Infinity;
  const writes: Partial<Write>[] = [];
  const ack = (t: number, more: Partial<Write>): number =>
    writes.push({ t, startMs: t - 2, outcome: 'ok', stage: 'execute', ...more });
  const hang = (startMs: number, more: Partial<Write>): number =>
    writes.push({ t: healMs, startMs, outcome: 'indeterminate', stage: 'execute', code: 'ECONNRESET', ...more });
  for (let t = 0; t <= DOWN_MS; t += PACE_MS) ack(t, { writer: draw(SPARE) });
  if (state !== 'refuses') for (let writer = 0; writer < SPARE; writer++) hang(DOWN_MS + writer, { writer });
  const ofOld = { writer: FIRST_PROBE + oldPlace, host: 'old' };
  if (state === 'hangs') hang(DOWN_MS + 100, ofOld);
  else hang(DOWN_MS + 100, { ...ofOld, stage: 'connect', outcome: 'rejected' });
  ack(promotedMs, { writer: FIRST_PROBE + newPlace, host: 'new' });
  let newSessionMs = Infinity;
  for (let t = promotedMs + PACE_MS; t < END_MS; t += PACE_MS) {
    const isNew = t >= Math.min(diesMs, healMs) && newSessionMs === Infinity;
    if (isNew) newSessionMs = t;
    ack(t, isNew ? { writer: 0, firstByteMs: t - 1 } : { writer: SPARE });
  }
  const events = writes.map((write, id) => ({ kind: 'write', id, unc: 0, src: 'writer', seq: id, ...write }) as Write);
  return { events, backMs: state === 'hangs' && oldPlace < newPlace ? newSessionMs : promotedMs };
}

it('an outage on a list of hosts ends when libpq would get through, wherever a probe has got', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const { events, backMs } = failover(seed);
    const outages = writeOutagesOf(
      indexFacts(upgradeHistory(events), { writesPerSecond: 1000 / PACE_MS, readsPerSecond: 1 }),
    );
    expect(
      outages.map(({ fromMs, toMs }) => [fromMs, toMs]),
      `seed ${seed}`,
    ).toEqual([[DOWN_MS, backMs]]);
  }
});

it('knows the length of an outage in which all writes hung, and the probe only asked where the list leads', () => {
  const hung = { outcome: 'indeterminate', nth: 1, t: 22_000 };
  const writes = [
    { outcome: 'ok', startMs: 1998, t: 2000 },
    { ...hung, startMs: 2100 },
    { ...hung, startMs: 2300 },
    { outcome: 'ok', startMs: 22_010, firstByteMs: 22_015, t: 22_020 },
  ];
  const events = writes.map((one, id) => ({ kind: 'write', id, stage: 'execute', writer: SPARE, ...one }) as Write);
  const facts = indexFacts(events, { writesPerSecond: 1000 / PACE_MS, readsPerSecond: 1 });
  const least = writeOutagesOf(facts).map((outage) => Math.floor(outageBounds(facts, outage).minMs / 1000));
  expect(least).toEqual([18]);
});
