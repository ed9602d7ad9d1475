import type pg from 'pg';
import { endpointOf } from '../../../cluster/components/cluster.js';
import type { RunningCluster } from '../../../cluster/components/patroni/discover.js';
import { memberName } from '../../../cluster/components/patroni/node-config.js';
import { awaitWalReport, type WalReport } from '../../../cluster/state/lasting-troubles.js';
import { readState, type MemberAccess, type SqlSession } from '../../../cluster/state/read.js';
import { WAL_PARTS } from '../../../cluster/state/wal-troubles.js';
import { Client } from '../../../core/libpq/client.js';
import { configOf } from '../../../targets/find/logins.js';
import { logIn, type HostMember } from '../../../targets/find/members.js';
import { postmasterOf, type Patroni } from '../../../targets/inspect/patroni.js';
import { readDsn } from '../../../targets/shared/dsn.js';

/** Where the WAL of a running cluster does not move on. Without a member's Patroni, only the REST API tells of it. */
export function readWal(cluster: RunningCluster, patronis: readonly Patroni[], dsn?: string): Promise<WalReport> {
  const given = dsn === undefined ? undefined : readDsn(dsn).login;
  const members = cluster.members.map(({ name }, index): MemberAccess => {
    const patroni = patronis.find(({ values }) => memberName(values) === name);
    let login: Promise<pg.ClientConfig> | undefined;
    const connect = async (): Promise<SqlSession> => {
      const client = new Client(await (login ??= loginAt(name, patroni, given)));
      await client.connect();
      return client;
    };
    return { name, rest: index === 0 ? cluster.rest : undefined, connect };
  });
  return awaitWalReport(() => readState(members, { parts: [...WAL_PARTS, 'commits'] }), cluster.versions.patroni);
}

/** Returns the login of `--dsn`, or else that of the superuser in its Patroni's configuration. */
async function loginAt(
  name: string,
  patroni: Patroni | undefined,
  given: Parameters<typeof logIn>[1],
): Promise<pg.ClientConfig> {
  if (!patroni) throw new Error('only --ssh or --kube with that member can ask its PostgreSQL');
  if (!postmasterOf(patroni)) throw new Error('its PostgreSQL does not run');
  const { ref, login } = patroni.host;
  const member: HostMember = {
    ...patroni,
    node: { name, role: 'patroni', ref, ip: login.serverAddress, ports: new Map() },
  };
  const access = await logIn([member], given);
  return configOf(endpointOf(member.node, 'postgres'), access);
}
