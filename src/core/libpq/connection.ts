import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import pg from 'pg';
import type { Endpoint } from '../http.js';
import { inHome, passwordInFile, readService } from './files.js';
import { badSetting, checkedValue, KEYWORDS, ruleOf, type Environment, type LibpqParameters } from './keywords.js';
import { securityOf, type Security } from './security.js';

/** The password file calls the default folder of sockets "localhost". It depends on how libpq was built. */
const SOCKET_FOLDERS = ['/var/run/postgresql', '/run/postgresql', '/tmp'];

/** `host` is a name, an address or the folder of a socket. */
export interface Server extends Endpoint {
  /** With `hostaddr`: the name in its certificate and in the password file. */
  hostName?: string;
}

/** Where and how libpq would connect. */
export interface Connection {
  hosts: readonly [Server, ...Server[]];
  user: string;
  database: string;
  security: Security;
  /** With those of the service file and the environment. */
  parameters: LibpqParameters;
}

/**
 * Completes parameters in libpq's order: those given, the service file, the environment. An empty one hides the later
 * sources, and is left out.
 * @throws UsageError `CONNECTION_SETTING`
 */
export function withDefaults(given: LibpqParameters, env: Environment = process.env): LibpqParameters {
  const service = given.service ?? env['PGSERVICE'];
  const parameters = { ...(service ? readService(service, env) : {}), ...given };
  for (const keyword of KEYWORDS) {
    const { variable = '' } = ruleOf(keyword);
    const value = env[variable];
    if (value) parameters[keyword] ??= checkedValue(keyword, value, variable);
  }
  if (env['PGREQUIRESSL']?.startsWith('1')) parameters.sslmode ??= 'require';
  return Object.fromEntries(Object.entries(parameters).filter(([, value]) => value !== ''));
}

/** @throws UsageError `CONNECTION_SETTING` or `TLS_FILES` for all that cannot be honoured. */
export function resolveConnection(given: LibpqParameters, env: Environment = process.env): Connection {
  const parameters = withDefaults(given, env);
  const { user = userInfo().username, dbname: database = user } = parameters;
  return { hosts: serversOf(parameters), user, database, security: securityOf(parameters, env), parameters };
}

function serversOf({ host, hostaddr, port = '' }: LibpqParameters): Connection['hosts'] {
  const [names, addresses, ports] = [host?.split(','), hostaddr?.split(','), port.split(',')];
  const hosts = addresses ?? names ?? [''];
  if (names && names.length !== hosts.length) {
    throw badSetting(`expected a hostaddr (PGHOSTADDR) for each of ${names.length} hosts, got ${hosts.length}`);
  }
  if (ports.length > 1 && ports.length !== hosts.length) {
    throw badSetting(`expected one port, or one for each of ${hosts.length} hosts, got ${ports.length}`);
  }
  const at = (index: number) => serverOf(names?.[index], addresses?.[index], ports[index] ?? port);
  return [at(0), ...hosts.slice(1).map((_host, index) => at(index + 1))];
}

/** No message has the value: in a mistyped URL it is a part of the password. */
function serverOf(name: string | undefined, address: string | undefined, portText: string): Server {
  const port = /^\s*\d*\s*$/.test(portText) ? Number(portText || pg.defaults.port) : 0;
  if (port < 1 || port > 65_535) throw badSetting('expected each port as a whole number from 1 to 65535');
  if (name && !name.startsWith('/') && /[@/=\s]/.test(name)) {
    throw badSetting('expected each host as a name, an address or the folder of a socket');
  }
  if (!address) return { host: name || 'localhost', port };
  if (isIP(address) === 0) throw badSetting('expected hostaddr (PGHOSTADDR) as a numeric address');
  return { host: address, port, ...(name ? { hostName: name } : {}) };
}

/** The password for one server: that of the parameters, else that of the password file. */
export function passwordFor(
  { user, database, parameters }: Pick<Connection, 'user' | 'database' | 'parameters'>,
  { host, port, hostName = host }: Server,
): string | undefined {
  const { password, passfile = inHome(process.env, '.pgpass') } = parameters;
  const inFile = (name: string) => passwordInFile(passfile, [name, String(port), database, user]);
  return password ?? inFile(hostName) ?? (SOCKET_FOLDERS.includes(hostName) ? inFile('localhost') : undefined);
}
