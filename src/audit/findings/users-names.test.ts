import { expect, it } from 'vitest';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { quoteLog, withUsersNames } from './users-names.js';

const labelled = (...labels: string[]) => ({
  nodes: labels.map((label, index) => ({ name: `patroni${index + 1}`, label, tags: readTags({}, '4.0.7') })),
});

it.for([
  [['db1', 'db2'], 'by DCS member 2, DCS member 3 and dcs.etcd3'],
  [['db1', 'etcd2'], 'by etcd2, DCS member 3 and dcs.etcd3'],
  [['patroni1', 'patroni2'], 'by etcd2, etcd3 and dcs.etcd3'],
] as const)('names the members of the DCS beside the nodes %j', ([labels, text]) => {
  expect(withUsersNames('by etcd2, etcd3 and dcs.etcd3', labelled(...labels))).toBe(text);
});

it("quotes a log with the user's accounts, and without the addresses of containers", () => {
  const line = 'server at "db1" (172.19.0.4), port 5432 failed: no entry for host "127.0.0.1", user "replicator"';
  expect(quoteLog(line, labelled('db1'), { replicator: 'repl' })).toBe(
    'server at "db1" (…), port … failed: no entry for host "127.0.0.1", user "repl"',
  );
});
