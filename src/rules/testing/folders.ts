import { listTableRows } from '../../cluster/topology/cluster-table.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { formatBlock } from '../../deployment/answer-block.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { findForegone } from '../../verdict/report/result/before-run.js';

/** Small folders of a cluster's files, and what a run says of them before it starts. */

export type Tree = Record<string, string>;

export const THREE_MEMBERS = 'hosts: 192.0.2.21:2379,192.0.2.22:2379,192.0.2.23:2379';

export function node(
  number: number,
  dcs: string,
  options: { host?: string; announces?: string; ttl?: number } = {},
): string {
  const { host = `192.0.2.1${number}`, announces = host, ttl = 30 } = options;
  return `scope: shop
name: db${number}
restapi: { listen: "0.0.0.0:8008", connect_address: "${host}:8008" }
etcd3:
  ${dcs}
bootstrap:
  dcs: { ttl: ${ttl}, failsafe_mode: true, postgresql: { use_pg_rewind: true } }
  initdb: [data-checksums]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${announces}:5432
  data_dir: /data
  pg_hba: [host replication replicator 0.0.0.0/0 md5, host all all 0.0.0.0/0 md5]
  authentication:
    superuser: { username: postgres, password: one }
    replication: { username: replicator, password: two }
`;
}

export const nodes = (dcs: string, numbers = [1, 2, 3], options = {}): Tree =>
  Object.fromEntries(numbers.map((number) => [`db${number}.yml`, node(number, dcs, options)]));

export function proxy(hostOf = (number: number) => `192.0.2.1${number}`, [write, read] = [5000, 5001]): string {
  const servers = [1, 2, 3].map((number) => `  server db${number} ${hostOf(number)}:5432 check port 8008\n`).join('');
  return `defaults
  mode tcp
  timeout connect 3s
  timeout client 30m
  timeout server 30m
  default-server inter 2s fall 2 rise 2 on-marked-down shutdown-sessions
listen writes
  bind *:${write}
  option httpchk GET /primary
${servers}listen reads
  bind *:${read}
  option httpchk GET /replica
${servers}`;
}

export const pooler = (to: string): string =>
  `[databases]\n* = ${to}\n[pgbouncer]\nlisten_addr = *\nauth_file = /etc/users\nserver_login_retry = 1\n`;
export const KEEPALIVED = `vrrp_script proxy {\n  script "killall -0 haproxy"\n}\nvrrp_instance main {\n  interface eth0\n  virtual_router_id 5\n  priority 100\n  virtual_ipaddress {\n    192.0.2.100\n  }\n  track_script {\n    proxy\n  }\n}\n`;

export async function prepare(files: Tree, { scenario = 'leader-kill', rtoMs = 45_000, set = [] as string[] } = {}) {
  const choices = await resolveChoices({ config: [writeTree(files)], rtoMs, set }, { check: () => Promise.resolve() });
  const loaded = await loadToRun(await findScenario(scenario), choices);
  const { cluster, doubts = [], warnings = [], untested = [] } = loaded.filesSay ?? {};
  if (!cluster) throw new Error('the scenario has no table');
  return {
    stack: loaded.stack,
    table: cluster,
    untested,
    doubts,
    warnings,
    verdict: findForegone(loaded)?.verdict ?? 'open',
    questions: doubts.filter(({ affects }) => affects.length > 0).flatMap(({ questions }) => questions),
    rows: listTableRows(cluster).flatMap((row) => (row[0] === 'release' ? [] : row.join(': '))),
    block: formatBlock(cluster),
  };
}

export const answer = (files: Tree, block: string): Tree => ({ ...files, 'audit-answers.yaml': block });
