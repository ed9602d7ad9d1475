import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText, type Mapping } from '../../cluster/components/patroni/values.js';
import type { HttpTls } from '../../core/http.js';
import { seenBy, type Host } from './connect.js';
import type { HostProgram } from './survey.js';
import type { EnvEntry } from '../../cluster/source/env-file.js';
import { parseEndpoints } from '../../cluster/source/addresses.js';
import { nodeSection } from '../../cluster/components/patroni/source/node-section.js';
import { Findings } from '../../cluster/source/section.js';
import { environmentOf, type HostFile } from '../../cluster/source/host-facts.js';
import { pathFor, readFiles } from './host-files.js';

/** A running Patroni with its configuration. */
export interface Patroni {
  /** As the program sees it. */
  host: Host;
  program: HostProgram;
  /** What its command line names. */
  path: string | undefined;
  files: HostFile[];
  env: EnvEntry[];
  values: Mapping;
}

export const UNIT = "Patroni's supervisor";

/** The index of the script, or of the module after `-m`. */
export function scriptAt({ argv }: HostProgram): number {
  return argv.findIndex((word) => /(^|\/)patroni(\.py|\.__main__|\/__main__\.py)?$/.test(word));
}

/** @throws Unread; UsageError for a file that Patroni would refuse too. */
export async function readPatroni(machine: Host, program: HostProgram): Promise<Patroni> {
  const host = seenBy(machine, program);
  const named = program.argv.slice(scriptAt(program) + 1).find((word) => !word.startsWith('-'));
  const path = named ? pathFor(program, named) : undefined;
  const files = path === undefined ? [] : await readFiles(host, { path, endings: ['.yml', '.yaml'] });
  const env = listVariables(host, program);
  return { host, program, path, files, env, values: nodeSection({ files, env }, new Findings()).values };
}

/** The variables of a Patroni that are part of its configuration. */
export function listVariables(host: Host, { environment }: HostProgram): EnvEntry[] {
  return Object.entries(environment)
    .filter(([name]) => name.startsWith('PATRONI_'))
    .map(([name, value]) => ({ name, value, file: environmentOf(host.name, 'Patroni'), line: 1 }));
}

/** A value of a Patroni's configuration as text; empty where it is not set. */
export function settingOf({ values }: Patroni, ...path: string[]): string {
  return scalarText(valueAt(values, path));
}

export function superuserOf(patroni: Patroni): { user: string; password: string | undefined } {
  const get = (key: string): string => settingOf(patroni, 'postgresql', 'authentication', 'superuser', key);
  return { user: get('username') || 'postgres', password: get('password') || undefined };
}

/** The login that its REST API asks of clients that change something, if any. */
export function restLoginOf(patroni: Patroni): { authorization?: string } {
  const [user, password] = ['username', 'password'].map((key) => settingOf(patroni, 'restapi', 'authentication', key));
  return user ? { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` } : {};
}

/** Undefined where its REST API has no TLS. @throws Unread */
export async function readRestTls(patroni: Patroni): Promise<HttpTls | undefined> {
  if (settingOf(patroni, 'restapi', 'certfile') === '') return undefined;
  if (settingOf(patroni, 'restapi', 'verify_client') === '') return tlsOf(patroni, '', '');
  const section = settingOf(patroni, 'ctl', 'certfile') === '' ? 'restapi' : 'ctl';
  return tlsOf(patroni, settingOf(patroni, section, 'certfile'), settingOf(patroni, section, 'keyfile'));
}

/** A client certificate that Patroni's configuration names. It stays in memory. Servers are not verified. */
export async function tlsOf(patroni: Patroni, cert: string, key: string): Promise<HttpTls> {
  const read = async (path: string): Promise<string> =>
    (await readFiles(patroni.host, { path: pathFor(patroni.program, path) }))[0]?.text ?? '';
  return { rejectUnauthorized: false, ...(cert !== '' && { cert: await read(cert), key: await read(key || cert) }) };
}

/** Undefined for a Patroni that is packed into one binary. */
export function pythonOf({ executable }: HostProgram): string | undefined {
  return /python[^/]*$/.test(executable) ? executable : undefined;
}

/** The port that a section of its configuration listens at, by the host's number. */
export function portIn({ values, program }: Patroni, section: 'restapi' | 'postgresql'): number | undefined {
  const usual = section === 'postgresql' ? USUAL_PORTS.postgres : undefined;
  const port = parseEndpoints(valueAt(values, [section, 'listen']), usual)[0]?.port;
  return port && (program.enclosure?.portOnHost(port) ?? port);
}

export function postmasterOf(patroni: Patroni): HostProgram | undefined {
  const all = patroni.host.programs.filter(
    ({ name, enclosure }) => name === 'postmaster' && enclosure?.name === patroni.program.enclosure?.name,
  );
  return (
    all.find(({ directory }) => directory === valueAt(patroni.values, ['postgresql', 'data_dir'])) ??
    all.find(({ listens }) => listens.some(({ port }) => port === portIn(patroni, 'postgresql')))
  );
}

export function dataDirectoryOf(patroni: Patroni): string {
  return postmasterOf(patroni)?.directory || settingOf(patroni, 'postgresql', 'data_dir');
}
