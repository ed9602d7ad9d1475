import { expect, it } from 'vitest';
import { history } from '../../verdict/judge/testing/history.js';
import { listCrashedNodes } from './crashed-nodes.js';

it('lists the nodes that crashed or were rewound, but neither a clean stop nor a copy of the bring-up', () => {
  const at = { t: 2000, unc: 0, src: 'test' };
  const events = history()
    .add({ kind: 'recovery-log', ...at, t: 500, node: 'copied', line: 'database system was interrupted' })
    .phase('faults', 1000)
    .add({ kind: 'container', ...at, node: 'stopped', action: 'die', exitCode: 0 })
    .add({ kind: 'recovery-log', ...at, node: 'stopped', line: 'checkpoint starting: shutdown immediate' })
    .add({ kind: 'container', ...at, node: 'killed', action: 'die', exitCode: 137 })
    .add({ kind: 'recovery-log', ...at, node: 'crashed', line: 'database system was interrupted' })
    .add({ kind: 'recovery-log', ...at, node: 'rewound', line: 'running pg_rewind from dbname=postgres' })
    .events();
  expect([...listCrashedNodes(events)].sort()).toEqual(['crashed', 'killed', 'rewound']);
});
