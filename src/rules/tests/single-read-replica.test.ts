import { expect, it } from 'vitest';
import { all, drop, readPort, replace, type Change } from '../testing/sample.js';
import { auditStatically } from '../../audit/testing/static-audit.js';

const REPLICAS = 'option httpchk GET /replica?lag=16MB';
const BACKUPS = [1, 2].map((node) => `server lead${node} 192.0.2.1${node}:5432 backup track writes/db${node}`);
const FALLBACK = 'use_backend writes if { nbsrv(reads) eq 0 }';
const NOT_BALANCED = replace(/$/g, '\ntags:\n  noloadbalance: true\n', 'db3.yml');

it.for<[string, number, Change, boolean]>([
  ['two nodes', 2, readPort(REPLICAS), true],
  ['two nodes and no limit of lag', 2, readPort('option httpchk GET /replica'), true],
  ['a third node that takes no reads', 3, all(readPort(REPLICAS), NOT_BALANCED), true],
  ['three nodes', 3, readPort(REPLICAS), false],
  ['a check that the leader passes', 2, readPort('option httpchk GET /read-only?lag=16MB'), false],
  ["a fallback to the leader's backend", 2, readPort(REPLICAS, FALLBACK), false],
  [
    'the leader as a backup server',
    2,
    all(readPort(REPLICAS), replace(/$/g, `${BACKUPS.join('\n')}\n`, 'haproxy.cfg')),
    false,
  ],
])('the port for reads with %s', async ([, nodes, port, warns]) => {
  const change = nodes === 2 ? all(port, drop('server .*192.0.2.13')) : port;
  const { warnings, runbook } = await auditStatically({ nodes, change }, {}, ['no-lag-limit']);
  const fix = warnings.find(({ rule }) => rule === 'single-read-replica')?.fix?.changes.join();
  expect(fix).toEqual(warns ? expect.stringContaining('/read-only') : undefined);
  expect(runbook?.warningsAfter?.filter(({ rule }) => /single-read-replica|no-lag-limit/.test(rule)) ?? []).toEqual([]);
});
