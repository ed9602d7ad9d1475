import { endpointOf, type PublishedPort, type StackNode } from '../../cluster/components/cluster.js';
import { ChaosError, EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import type { Endpoint } from '../../core/http.js';
import { Client, NO_PASSWORD } from '../../core/libpq/client.js';
import { passwordFor } from '../../core/libpq/connection.js';
import { isTlsFailure } from '../../core/libpq/transport.js';
import { formatEndpoint } from '../../core/route-endpoint.js';
import { queryOnce } from '../../core/postgres.js';
import { tlsAttempts } from '../shared/dsn.js';
import { ROUTE_NOT_READY } from '../shared/open.js';
import type { GivenAccess } from '../shared/target.js';
import { askPostgres, CERTIFICATE_HINT, configOf, listMemberNames, type Access, type Answer } from './logins.js';
import { isChecked, type ServerCheck, type TlsNeed } from '../../core/libpq/tls-need.js';

/** A member, and the name by which its PostgreSQL is known behind any proxy. */
export interface Backend extends Pick<Answer, 'server' | 'inRecovery'> {
  node: StackNode;
}

/** A port as the user knows it. */
export interface Entrance extends Endpoint {
  /** The name that a pooler has there for the database. */
  database?: string | undefined;
  /** The address belongs to this cluster's hosts, so it may get a superuser's password. */
  isKnown: boolean;
}

/** A login that has ended at a member. */
export interface Entry {
  port: PublishedPort;
  backend: Backend;
  access: Access;
  /** What the server has made of it: a pooler may change both. */
  role: string;
  database: string;
}

/** `silent` may pass. An `unproven` address has not shown that it leads to this cluster, and got no password. */
export interface Failure {
  kind: 'silent' | 'refused' | 'foreign' | 'unproven';
  reason: string;
  /** Its certificate was not accepted. */
  isUntrusted?: true;
}

/** The superuser of the probes and the tables, and the login of the load. Both have the database of the tables. */
export interface Logins {
  superuser: Access;
  load: Access;
  /** The role that the load has on the server, unless that is the superuser. */
  role?: string | undefined;
  /** The load has the superuser's login only because the user has named no role. */
  isByDefault?: boolean;
  /** What the load checks where it goes straight to the members, if `--via` asks for a check. */
  memberCheck?: ServerCheck | undefined;
}

/** PgBouncer has one SQLSTATE for all its errors, also for those that pass. */
const REFUSED_BY_POOLER = /authentication failed|no such (user|database)|not allowed|login rejected|SSL required/i;
const ABOUT_TLS = /\bSSL\b|no encryption/;

/** Tries ports with the login of the load: the applications' own, or else the superuser. Only reads. */
export class LoadLogin {
  private constructor(
    readonly members: readonly Backend[],
    private readonly superuser: Access,
    private readonly given: Pick<GivenAccess, 'app' | 'login' | 'map' | 'viaTls'>,
    private readonly role: { isSuperuser: boolean; salt: string | null } | undefined,
  ) {}

  /** @throws EnvironmentError `ROUTE_NOT_READY` if a member does not answer. */
  static async on(nodes: readonly StackNode[], superuser: Access, given: LoadLogin['given']): Promise<LoadLogin> {
    const asked = nodes.map(async (node): Promise<Backend> => {
      try {
        return { node, ...(await askPostgres(endpointOf(node, 'postgres'), superuser)) };
      } catch (error) {
        const message = `cannot ask PostgreSQL of ${node.name} which server it is: ${messageOf(error)}`;
        throw new EnvironmentError(message, { code: ROUTE_NOT_READY });
      }
    });
    const members = await Promise.all(asked);
    const [role] = nodes[0] ? await askRole(nodes[0], superuser, given.app?.user ?? superuser.user) : [];
    return new LoadLogin(members, superuser, given, role);
  }

  get user(): string {
    return this.given.app?.user ?? this.superuser.user;
  }

  /** Logs in through `port`, with or without TLS as that port wants it. */
  async enter(port: PublishedPort, at: Entrance, tls = this.tlsOrder(at)): Promise<Entry | Failure> {
    const errors: unknown[] = [];
    for (const needsTls of tls) {
      const access = { ...this.accessAt(at), needsTls };
      try {
        if (!at.isKnown && this.role?.isSuperuser && !(await mayGetPassword(port, access, this.role.salt)))
          return { kind: 'unproven', reason: `nothing shows that it leads to this cluster` };
        const { server, role, database } = await askPostgres(port, access);
        const backend = this.members.find((one) => one.server === server);
        if (!backend) return { kind: 'foreign', reason: 'it leads to another cluster' };
        return { port: { ...port, needsTls }, backend, access, role, database };
      } catch (error) {
        errors.push(error);
        if (!ABOUT_TLS.test(messageOf(error)) && !isRefusal(error)) break;
      }
    }
    if (tls.every(isChecked) && isTlsFailure(errors[0]))
      return { kind: 'refused', reason: messageOf(errors[0]), isUntrusted: true };
    const telling = errors.find((error) => !ABOUT_TLS.test(messageOf(error))) ?? errors[0];
    const isRefused = isRefusal(telling) || ABOUT_TLS.test(messageOf(telling));
    return { kind: isRefused ? 'refused' : 'silent', reason: messageOf(telling) };
  }

  /**
   * The logins of a run that comes in by these entries, or else straight to the members.
   * @throws EnvironmentError `LOGIN`
   */
  async logins(write: Entry | undefined, read: Entry | undefined): Promise<Logins> {
    const { access, role, database } = write ?? (await this.enterMember());
    if (read && (read.role !== role || read.database !== database)) {
      const got = `${role} in ${database}, and ${read.role} in ${read.database}`;
      throw new EnvironmentError(`expected one role and database for writes and reads, got ${got}`, { code: 'LOGIN' });
    }
    const superuser = { ...this.superuser, database };
    for (const { node } of database === this.superuser.database ? [] : this.members) {
      await askPostgres(endpointOf(node, 'postgres'), superuser).catch((cause: unknown) => {
        const message = `cannot log in to the database ${database} on ${node.name} as ${superuser.user}`;
        throw new EnvironmentError(`${message}: ${messageOf(cause)}`, {
          code: 'LOGIN',
          hint: `The superuser makes the tables of the load there. Admit it in pg_hba.conf, or name another with --dsn.`,
        });
      });
    }
    const load = { ...access, database };
    const own = { role: role === superuser.user ? undefined : role, isByDefault: !this.given.app };
    return { superuser, load, ...own, memberCheck: this.findMemberCheck() };
  }

  /** What lets the load in at an address that has turned it away. */
  remedy(at: Endpoint): string {
    if (this.given.app && !this.role?.isSuperuser)
      return `Give the password of ${this.user} in PGPASSWORD or the password file, and its database in --via.`;
    const url = `postgresql://USER@${formatEndpoint(at)}/DATABASE`;
    return `Name an ordinary role: --via ${url}, with its password in PGPASSWORD or the password file.`;
  }

  /** The error for an address that the user has named by `option`, or that is the only way in. */
  errorOf({ kind, reason, isUntrusted }: Failure, at: Endpoint, option: string): ChaosError {
    const hint = isUntrusted ? CERTIFICATE_HINT : this.remedy(at);
    switch (kind) {
      case 'foreign':
        return foreignRoute(option);
      case 'refused':
        return new EnvironmentError(`cannot log in as ${this.user} through ${option}: ${reason}`, {
          code: 'LOGIN',
          hint,
        });
      case 'unproven':
        return new UsageError(`${option} got no password of the superuser ${this.user}: ${reason}`, {
          code: 'MAP',
          hint: `It may lead to another cluster. ${hint}`,
        });
      case 'silent':
        return new EnvironmentError(`expected a connection to PostgreSQL in ${option}, got none: ${reason}`, {
          code: ROUTE_NOT_READY,
          hint: 'Check the address, and that the proxy there has a server that is up.',
        });
    }
  }

  private accessAt({ database: alias, ...at }: Entrance): Omit<Access, 'needsTls'> {
    const { app: parameters, map } = this.given;
    const { user } = this;
    if (!parameters) return { ...this.superuser, database: alias ?? this.superuser.database };
    const database = alias ?? parameters.dbname ?? user;
    // The load has one password, also for reads.
    const { service: host = at.host, port = at.port } = map.find(({ what }) => what === 'write') ?? {};
    const password = passwordFor({ user, database: parameters.dbname ?? user, parameters }, { host, port });
    return { user, database, password };
  }

  private tlsOrder(at: Endpoint): TlsNeed[] {
    const { app, viaTls = app, login = {}, map } = this.given;
    const all = map.filter(({ isVia }) => isVia);
    const here = all.filter(({ port }) => port === at.port);
    const named = (here.length > 0 ? here : all).map(({ service }) => service);
    const known = [...named, at.host, ...this.memberNames()];
    // As with libpq, only the host of the connection string counts.
    if (viaTls) return tlsAttempts({ sslmode: 'prefer', ...viaTls }, named.length > 0 ? named : known);
    const attempts = tlsAttempts(login, known);
    // The way in most likely has TLS if the members have.
    const isAsMembers = (need: TlsNeed): boolean => Boolean(need) === Boolean(this.superuser.needsTls);
    return [...attempts.filter(isAsMembers), ...attempts.filter((need) => !isAsMembers(need))];
  }

  private findMemberCheck(): ServerCheck | undefined {
    const { app, viaTls = app } = this.given;
    const attempts = viaTls ? tlsAttempts(viaTls, this.memberNames()) : [];
    return attempts.every(isChecked) ? attempts[0] : undefined;
  }

  private memberNames(): string[] {
    return [...(this.given.login?.host?.split(',') ?? []), ...listMemberNames(this.members.map(({ node }) => node))];
  }

  private async enterMember(): Promise<Pick<Entry, 'access' | 'role' | 'database'>> {
    const { superuser, members } = this;
    const port = members[0]?.node.ports.get('postgres');
    if (!this.given.app || !port) return { access: superuser, role: superuser.user, database: superuser.database };
    const at = { host: members[0]?.node.ip ?? '', port: port.container, isKnown: true };
    const entry = await this.enter(port, at, [this.findMemberCheck() ?? superuser.needsTls]);
    if ('kind' in entry) throw this.errorOf(entry, at, `the port of ${members[0]?.node.name}`);
    return entry;
  }
}

/** The `database` of a route's end, where a pooler has its own name for it. */
export function aliasOf({ access, database }: Entry): { database?: string } {
  return access.database === database ? {} : { database: access.database };
}

export function foreignRoute(option: string): UsageError {
  return new UsageError(`expected a route to this cluster in ${option}, got one that leads to another cluster`, {
    code: 'MAP',
    hint: 'Nothing was written. Name a port that leads to its members.',
  });
}

function isRefusal(error: unknown): boolean {
  const { code = '' } = error as { code?: string };
  return code === NO_PASSWORD || /^(28...|3D000|42501)$/.test(code) || REFUSED_BY_POOLER.test(messageOf(error));
}

/** A stored password of SCRAM is `SCRAM-SHA-256$iterations:salt$keys`. */
function askRole(
  node: StackNode,
  superuser: Access,
  name: string,
): Promise<{ isSuperuser: boolean; salt: string | null }[]> {
  const text = `SELECT rolsuper AS "isSuperuser", substring(rolpassword FROM '^SCRAM-SHA-256[$][0-9]+:([^$]+)') AS salt
    FROM pg_authid WHERE rolname = $1`;
  return queryOnce(configOf(endpointOf(node, 'postgres'), superuser), text, [name]);
}

/**
 * Whether a server asks for no password, or shows that it has this cluster's stored one: SCRAM begins with its salt,
 * before the client proves anything (RFC 5802, section 5).
 * @throws the server's or the driver's error, if it refuses the login before that.
 */
async function mayGetPassword(port: Endpoint, access: Access, salt: string | null): Promise<boolean> {
  const client = new Client(configOf(port, { ...access, password: 'none' }));
  const { connection } = client;
  try {
    return await new Promise<boolean>((resolve, reject) => {
      const end = (may: boolean): void => {
        resolve(may);
        connection.stream.destroy();
      };
      // pg adds its own listeners when it connects, so these come first.
      for (const method of ['CleartextPassword', 'MD5Password'])
        connection.on(`authentication${method}`, () => end(false));
      connection.on('authenticationSASLContinue', ({ data }: { data: string }) => end(data.includes(`,s=${salt},`)));
      client.connect().then(() => end(true), reject);
    });
  } finally {
    connection.stream.destroy();
  }
}
