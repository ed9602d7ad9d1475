import { expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { RecentEvents } from './recent-events.js';

const read = (t: number): NewEvent => ({
  kind: 'read',
  ...{ t, unc: 0, src: 'test', startMs: t, outcome: 'ok', stage: 'execute', reader: 0 },
});

it('keeps the last minutes, and which node led before them', () => {
  const recent = new RecentEvents();
  recent.add({ kind: 'leader-key', t: 5, unc: 0, src: 'test', op: 'put', holder: 'a' });
  for (let t = 0; t < 86_400_000; t += 60_000) recent.add(read(t));
  const { all } = recent;
  expect(all.length).toBeLessThan(5);
  expect(all[0]).toMatchObject({ kind: 'leader-key', holder: 'a', t: all[1]?.t });
});

it('keeps everything while a report needs it', () => {
  const recent = new RecentEvents();
  recent.hold();
  for (let t = 0; t < 6_000_000; t += 60_000) recent.add(read(t));
  expect(recent.all).toHaveLength(100);
});
