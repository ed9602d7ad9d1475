import { isIP } from 'node:net';
import { listOf } from '../../cluster/components/patroni/node-config.js';
import { parseBoolean } from '../../cluster/components/patroni/values.js';
import type { HbaRule } from '../../cluster/topology/layout.js';
import { formatNodes, nameOf } from '../../cluster/deployment/describe.js';
import { byHand, type Edit, type Setting } from '../../cluster/deployment/edit.js';
import { covers, inLayout, writtenFor, type FileNode, type Files } from '../../cluster/deployment/files.js';

/** A login that Patroni, PostgreSQL or an application needs. */
export interface Connection {
  to: FileNode;
  /** A node, `loopback` or `socket`. */
  from: string;
  user: string;
  database: 'replication' | 'postgres' | 'other';
  /** Set where the caller insists on TLS, or refuses it. */
  hasTls?: boolean | undefined;
}

/** The line of pg_hba that refuses a connection, or the list where none matches. Undefined: it gets in. */
export function refusalOf(
  files: Files,
  { to, from, user, database, hasTls: insists }: Connection,
): Setting | undefined {
  const hba = to.postgres?.hba;
  if (!hba || hba.some(({ method }) => method === 'invalid')) return undefined;
  const fits = (rule: HbaRule): boolean =>
    // `all` does not match physical replication.
    rule.databases.some((one) => one === database || (one === 'all' && database !== 'replication')) &&
    rule.users.some((one) => one === user || one === 'all') &&
    (from === 'socket' ? rule.type === 'local' : covers(files, rule.from ?? [], from));
  // With sslmode=prefer, libpq tries again without TLS.
  const tried = hasTls(files, to) ? ['hostnossl', 'hostssl'] : ['hostssl'];
  const matches = (insists === undefined ? tried : [insists ? 'hostnossl' : 'hostssl']).map((skipped) =>
    hba.find((rule) => rule.type !== skipped && fits(rule)),
  );
  if (matches.some((rule) => rule && (rule.method === 'peer' ? user === 'postgres' : rule.method !== 'reject')))
    return undefined;
  return inLayout(to, matches[0] ? `postgres.hba.${hba.indexOf(matches[0])}` : 'postgres.hba');
}

function hasTls(files: Files, node: FileNode): boolean {
  const like = [node, ...files.nodes].find(({ written }) => written);
  return like ? parseBoolean(writtenFor(files, like, 'parameters', 'ssl')) === true : Boolean(files.stack.tls);
}

/** The narrowest lines that let these connections in, each with a password. */
export function admit(files: Files, connections: readonly Connection[]): Edit[] {
  const groups = new Map<string, [Connection, ...Connection[]]>();
  for (const one of connections) {
    const key = [one.from, one.user, one.to.postgres?.hbaFrom].join();
    groups.set(key, [...(groups.get(key) ?? []), one]);
  }
  return [...groups.values()].map((group) =>
    editFor(
      files,
      group[0],
      group.map(({ to }) => to),
    ),
  );
}

function editFor(files: Files, { to, from, user, database }: Connection, refusing: readonly FileNode[]): Edit {
  const source = to.postgres?.hbaFrom;
  // A replica gets its pg_hba.conf with each copy or rewind, so a line has to be on every node.
  const nodes =
    source === 'dynamic' || source === 'bootstrap'
      ? files.nodes.filter(({ postgres }) => postgres?.hbaFrom === source)
      : refusing;
  const lines = listOf(writtenFor(files, to, 'pg_hba')).join('\n');
  // md5 takes a password that is stored for SCRAM too, but not the other way round.
  const method = lines.includes('scram-sha-256') && !/\b(md5|password)\b/.test(lines) ? 'scram-sha-256' : 'md5';
  const overTcp = hasTls(files, to) && from !== 'loopback' ? 'hostssl' : 'host';
  const type = from === 'socket' ? 'local' : overTcp;
  const host = from === 'loopback' ? '127.0.0.1' : (files.names[from] ?? '');
  const network = isIP(host) === 0 ? `<address of ${nameOf(files, from)}>` : `${host}/${isIP(host) === 4 ? 32 : 128}`;
  const named = database === 'postgres' ? (listOf(writtenFor(files, to, 'database'))[0] ?? database) : database;
  const account = files.names[user] ?? `<${user}>`;
  const value = [type, named, account, ...(from === 'socket' ? [] : [network]), method].join(' ');
  // A command repeats the whole dynamic list, whose options and comments may hold secrets.
  const isMechanical = source === 'dynamic' ? !/[=#${]/.test(lines) : source === 'file';
  if (!isMechanical || !/^[\w ./:-]+$/.test(value))
    return byHand(`put \`${value}\` at the top of ${describeHba(to)} on ${formatNodes(nodes)}, and reload`);
  const hosts = from === 'socket' ? {} : { from: [from] };
  const rule: HbaRule = { type, databases: [database], users: [user], ...hosts, method: 'password' };
  return { of: 'hba', nodes: nodes.map(({ name }) => name), rule, value };
}

/** Where a change of a node's pg_hba lasts. Patroni overwrites pg_hba.conf if it has a list of its own. */
export function describeHba({ postgres }: FileNode): string {
  if (postgres?.hbaFrom === 'bootstrap') return 'both pg_hba.conf and bootstrap.pg_hba';
  return postgres?.hbaFrom === 'host' ? 'pg_hba.conf' : 'postgresql.pg_hba';
}
