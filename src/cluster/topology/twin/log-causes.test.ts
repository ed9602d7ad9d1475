import { expect, it } from 'vitest';
import { ACCOUNTS, layoutWith } from '../testing/layouts.js';
import { explainLog, refusalIn, withoutRewindChecks } from './log-causes.js';

const DB1 = { name: 'db1', key: 'patroni1' };
const DB2 = { name: 'db2', key: 'patroni2' };
const at = (host: string): string => `connection to server at "${host}", port 5432 failed:`;
const STREAM = `FATAL:  could not connect to the primary server: ${at('192.0.2.2')}`;
const PATRONI = 'psycopg2.OperationalError:';
const NO_REPLICATION =
  'FATAL:  no pg_hba.conf entry for replication connection from host "192.0.2.1", user "replicator"';
const NO_SESSION = 'FATAL:  no pg_hba.conf entry for host "192.0.2.1", user "postgres", database "postgres"';

const accounts = { ...ACCOUNTS, replication: { user: 'replicator', password: 9 } };
const situation = {
  layout: layoutWith({ patroni2: { postgres: { accounts } } }),
  node: DB1,
  leader: DB2,
};

it.each([
  [`${STREAM} ${NO_REPLICATION}`, 'patroni2.postgres.hba'],
  [`${PATRONI} ${at('192.0.2.2')} ${NO_SESSION}`, 'patroni2.postgres.hba'],
  [`${PATRONI} ${at('192.0.2.1')} ${NO_SESSION}`, 'patroni1.postgres.hba'],
  [`${STREAM} FATAL:  password authentication failed for user "replicator"`, 'patroni2.postgres.accounts.replication'],
  ['pg_rewind: error: could not open file "./.s.PGSQL.5432": No such device or address', 'patroni1.postgres.sockets'],
])('finds the setting behind %s', (logLine, setting) => {
  expect(explainLog([logLine, 'INFO: no action'], situation)).toMatchObject({ logLine, setting: `nodes.${setting}` });
});

it.each([
  `${STREAM} Connection refused`,
  `${STREAM} FATAL:  the database system is starting up`,
  `${PATRONI} ${at('localhost')} ${NO_REPLICATION}`,
  `${PATRONI} ${at('192.0.2.1')} ${NO_REPLICATION}`,
  'FATAL:  password authentication failed for user "app"',
  NO_SESSION,
  'INFO: waiting on etcd',
])('blames no setting for %s', (line) => {
  expect(explainLog([line], situation)).toBeUndefined();
});

it("blames the line for replication where Patroni's own session for the timeline is refused", () => {
  const line =
    'psycopg2.OperationalError: connection to server at "192.0.2.12", port 5432 failed: FATAL:  no pg_hba.conf entry ' +
    'for replication connection from host "192.0.2.11", user "replicator", no encryption';
  const cause = explainLog([line], { layout: { nodes: {} }, node: DB1, leader: DB2 });
  expect(cause?.text).toBe('pg_hba of db2 does not let db1 replicate');
});

it('takes a refused check for a rewind as no obstacle to a new replica', () => {
  const refused = 'connection to server at "192.0.2.12", port 5432 failed: FATAL:  no pg_hba.conf entry';
  const lines = [`pg_basebackup: error: ${refused}`, `psycopg2.OperationalError: ${refused}`];
  expect(withoutRewindChecks(lines, '192.0.2.12')).toEqual(lines.slice(0, 1));
});

const NO_SENDER = 'FATAL:  number of requested standby connections exceeds "max_wal_senders" (currently 10)';

it.for([
  [`${STREAM} ${NO_SENDER}`, true],
  [`${PATRONI} ${at('192.0.2.2')} ${NO_SENDER}`, true],
  ['pg_rewind: error: could not find common ancestor', true],
  ['ERROR:  requested WAL segment 000000010000000000000003 has already been removed', true],
  [`${PATRONI} connection to server at "localhost" (127.0.0.1), port 5432 failed: ${NO_SENDER}`, false],
  [`${PATRONI} ${at('127.0.0.1')} ${NO_SENDER}`, false],
  [`[1231] ${NO_SENDER}`, false],
] as const)('%s keeps a node from following: %s', ([line, isRefusal]) => {
  expect(refusalIn([line, 'INFO: no action'])).toBe(isRefusal ? line : undefined);
});
