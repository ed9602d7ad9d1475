import { Socket } from 'node:net';
import pg from 'pg';
import { passwordFor, type Connection } from './connection.js';
import type { Security } from './security.js';
import { overEither, transportsOf } from './transport.js';
import { applyCheck } from './server-check.js';
import { TUNNEL_SUFFIX } from '../http.js';

/** Error code: the server asks for a password and none was given. */
export const NO_PASSWORD = 'NO_PASSWORD';
/** Error code: the server's way to log in is against require_auth or channel_binding. */
export const WEAK_LOGIN = 'WEAK_LOGIN';

/** pg takes these where its configuration is empty, and has no value for "none". */
const SHELL_VARIABLES = ['PGOPTIONS', 'PGREPLICATION', 'PGBINARY'];

type Config = pg.ClientConfig & { security?: Security | undefined };

/** pg's client, which follows `security` instead of pg's own reading of the environment. */
export class Client extends pg.Client {
  constructor({ security, ssl = false, ...others }: Config = {}) {
    const config = {
      ...others,
      ...(others.host?.startsWith('/') && others.host.endsWith(TUNNEL_SUFFIX) && throughTunnel(others.host, others)),
      ssl: typeof ssl === 'object' ? applyCheck(ssl) : ssl,
      sslnegotiation: ssl && security?.isDirectTls ? ('direct' as const) : ('postgres' as const),
      enableChannelBinding: ssl !== false && security !== undefined && security.channelBinding !== 'disable',
    };
    const hidden = SHELL_VARIABLES.filter((name) => process.env[name]).map(
      (name) => [name, process.env[name]] as const,
    );
    for (const [name] of hidden) process.env[name] = '';
    super(config);
    for (const [name, value] of hidden) process.env[name] = value;
    // Without a listener, a broken connection would end the process.
    this.on('error', () => undefined);
    if (security) guardLogin(this.connection, security, ssl !== false);
  }
}

/** pg would take the path for a folder. The server at the other end sees TCP, so pg has to speak as it does over TCP. */
function throughTunnel(path: string, config: pg.ClientConfig): pg.ClientConfig {
  const stream = (): Socket => {
    const socket = (config.stream?.() ?? new Socket()) as Socket;
    const connectTo = socket.connect.bind(socket);
    socket.connect = () => connectTo(path);
    return socket;
  };
  return { host: '127.0.0.1', stream };
}

/** Ends a login that require_auth or channel_binding forbid, before pg answers with the password. */
function guardLogin(connection: pg.Connection, { authMethods, channelBinding }: Security, hasTls: boolean): void {
  let state: 'not asked' | 'in SCRAM' | 'done' = 'not asked';
  const refuse = (message: string) => {
    connection.stream.destroy();
    connection.emit('error', Object.assign(new Error(message), { code: WEAK_LOGIN }));
  };
  const check = (method: string, isBound = false) => {
    state = method === 'scram-sha-256' ? 'in SCRAM' : 'done';
    const asked = `the server's authentication method is ${method}`;
    if (authMethods?.includes(method) === false) refuse(`${asked}, which require_auth forbids`);
    else if (channelBinding === 'require' && !isBound) refuse(`${asked}, without the channel binding that is required`);
  };
  // pg adds its own listeners when it connects, so these come first.
  connection.on('authenticationCleartextPassword', () => check('password'));
  connection.on('authenticationMD5Password', () => check('md5'));
  connection.on('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) =>
    check('scram-sha-256', hasTls && mechanisms.includes('SCRAM-SHA-256-PLUS')),
  );
  // pg checks the server's signature, and reports a wrong one as an error.
  connection.on('authenticationSASLFinal', () => (state = 'done'));
  connection.on('error', () => connection.stream.destroy());
  connection.once('readyForQuery', () => {
    if (state === 'not asked') check('none');
    else if (state === 'in SCRAM') refuse('the server has not proven that it knows the password');
  });
}

/** For pg's `password`, which it calls only if the server asks. @throws with `code` NO_PASSWORD */
export function requirePassword(password: string | undefined): string {
  if (password) return password;
  throw Object.assign(new Error('the server asks for a password and none was given'), { code: NO_PASSWORD });
}

/**
 * Connects to the first host. `forPool` makes a pg.Pool connect in the way that has worked.
 * @throws the server's or the driver's error.
 */
export function connect(connection: Connection, own: pg.ClientConfig): Promise<{ client: Client; forPool: object }> {
  const { hosts, user, database, security, parameters } = connection;
  const [{ host, port }] = hosts;
  const password = () => requirePassword(passwordFor(connection, hosts[0]));
  const options = [parameters.options, own.options].join(' ').trim();
  return overEither(transportsOf(security, hosts[0]), async (tls) => {
    const config: Config = { ...own, host, port, user, database, password, options, security, ssl: tls ?? false };
    const client = new Client(config);
    await client.connect().catch((error: unknown) => {
      client.connection.stream.destroy();
      throw error;
    });
    class PooledClient extends Client {
      constructor() {
        super(config);
      }
    }
    return { client, forPool: { ...own, Client: PooledClient } };
  });
}
