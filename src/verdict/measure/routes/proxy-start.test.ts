import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { AT } from '../../judge/testing/cases.js';
import { onTwoRoutes } from '../../judge/testing/red-routes.js';
import { askWorstCase } from '../../judge/testing/timed-outage.js';

const HEAL_MS = AT.drain - 8000;
const REFUSED = { code: '25006', stage: 'execute', node: 'patroni3', inRecovery: true };

/** A proxy starts again at the heal, and a replica refuses a write session at each of these times after it. */
function judgeMisroutes(route: string | undefined, afterMs: number[], rtoMs: number) {
  const times = { injecting: AT.killed - 50, effective: AT.killed, healing: HEAL_MS, healed: HEAL_MS + 100 };
  const builder = onTwoRoutes().fault(
    { fault: 'kill', target: 'leader', node: 'haproxy1', injection: 9, step: 0 },
    times,
  );
  for (const ms of afterMs)
    builder.fails({ from: HEAL_MS + ms, to: HEAL_MS + ms + 1, ...REFUSED, ...(route && { route }) });
  const events = builder.events().map((one) => {
    if (one.kind !== 'config') return one;
    return { ...one, routes: one.routes.map((second) => ({ ...second, router: 'haproxy', haproxy: one.haproxy })) };
  });
  return judge(askWorstCase(rtoMs), events).checks.find(({ name }) => name === 'misroutes')?.verdict;
}

it.each([undefined, 'libpq'])("a proxy's start excuses misroutes for no longer than the RTO: route %s", (route) => {
  expect(judgeMisroutes(route, [203, 4803], 30_000)).toBe('pass');
  expect(judgeMisroutes(route, [203, 4803], 4000)).toBe('fail');
});
