import { withEnvironment } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { ask } from '../inspect/host-files.js';
import { listVariables, readPatroni, superuserOf, type Patroni } from '../inspect/patroni.js';
import { programsNamed } from '../inspect/running.js';
import { environmentOf } from './containers.js';
import { assumeProgram, type ContainerHost } from './hosts.js';
import type { Login } from '../find/logins.js';

/** The variables in which popular images take the superuser's name and password. */
const SUPERUSER_VARIABLES = [
  ['PATRONI_SUPERUSER_USERNAME', 'PATRONI_SUPERUSER_PASSWORD'],
  ['PGUSER_SUPERUSER', 'PGPASSWORD_SUPERUSER'],
  ['POSTGRES_USER', 'POSTGRES_PASSWORD'],
  ['POSTGRESQL_USERNAME', 'POSTGRESQL_POSTGRES_PASSWORD'],
  ['POSTGRESQL_USERNAME', 'POSTGRESQL_PASSWORD'],
] as const;

/**
 * Reads the Patroni of a container. Only its variables are left if its file cannot be read, or if `--map` names a
 * container in which no process looks like Patroni.
 */
export async function readMemberConfig(host: ContainerHost): Promise<Patroni> {
  const [found] = programsNamed(host, 'patroni');
  const read = found && (await readPatroni(host, found).catch(() => undefined));
  if (read) return read;
  const program = found ?? assumeProgram(host.container, 'patroni', []);
  const variables = { ...environmentOf(host.container), ...program.environment };
  const whole = variables['PATRONI_CONFIGURATION'] ?? variables['SPILO_CONFIGURATION'] ?? '';
  const values = withEnvironment(tryPyYaml(whole)?.value, variables);
  return { host, program, path: undefined, files: [], env: listVariables(host, program), values };
}

/** The logins to try, the likeliest first: those in the variables of the container, then Patroni's own. */
export async function listSuperusers(host: ContainerHost, patroni: Patroni): Promise<Login[]> {
  const variables = environmentOf(host.container);
  const logins: Login[] = [];
  for (const [user, name] of SUPERUSER_VARIABLES) {
    const password = variables[name] ?? (await readSecret(host, variables[`${name}_FILE`]));
    if (password !== undefined) logins.push({ user: variables[user] ?? 'postgres', password });
  }
  return [...logins, superuserOf(patroni)];
}

async function readSecret(host: ContainerHost, path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined;
  const text = await ask(host, ['cat', path], { user: 'root' }).catch(() => undefined);
  return text?.trim();
}
