import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readHistory } from '../../../../src/history/read.js';
import { REPORTS, succeed } from '../../support/cli.js';
import { skipWithout } from '../../support/platform.js';

it('a virtual IP returns to its healed proxy before the next run on that stack', async (context) => {
  await skipWithout(context, 'host-engine');
  const [out, next] = [join(REPORTS, 'returning-address'), 'reference-etcd-leader-loss'];
  await succeed(['run', 'reference-haproxy-kill', next, '--reuse-stacks', '--seed', '42', '--out', out]);
  const events = await readHistory(join(out, next, 'latest', 'history.ndjson'));
  const steadyMs = events.find((event) => event.kind === 'phase' && event.phase === 'steady')?.t ?? 0;
  const moves = events.filter((event) => event.kind === 'vip');
  expect(events.find(({ kind }) => kind === 'run-start')).toMatchObject({ isReused: true });
  expect(moves.findLast(({ held }) => held)?.node).toBe('haproxy1');
  expect(moves.filter(({ t }) => t >= steadyMs)).toEqual([]);
});
