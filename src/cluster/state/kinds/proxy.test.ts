import { expect, it } from 'vitest';
import type { ProxySlots } from '../../components/haproxy/slots.js';
import { differencesOf, stakesIn } from '../registry.js';
import { readingOf } from '../testing/reading.js';

const uncounted = (name: string, whyUnknown: string): ProxySlots => ({ name, mayLeak: true, limits: [], whyUnknown });
const proxies = [uncounted('db1', 'no socket'), uncounted('db2', 'no answer'), uncounted('db3', 'no socket')];
const state = { ...readingOf(), proxies };

it('gives a caveat once for all hosts that share it, before and after a run', () => {
  const hits = { restarts: [], reloads: [], disconnects: ['db1'], replaces: [] };
  const stakes = stakesIn(state, { ...hits, movesLead: false, rewinds: false, crashesLeader: false, hitsDcs: false });
  expect(stakes.map(({ text }) => text).filter((text) => text.includes('HAProxy'))).toEqual([
    expect.stringMatching(/^HAProxy on db1, db3 may keep .*\(no socket\)/),
    expect.stringMatching(/^HAProxy on db2 may keep .*\(no answer\)/),
  ]);
  expect(differencesOf(state, state)[0]?.text.match(/HAProxy on [^)]*\)/g)).toEqual([
    'HAProxy on db1, db3 (no socket)',
    'HAProxy on db2 (no answer)',
  ]);
});
