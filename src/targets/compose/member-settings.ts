import { posix } from 'node:path';
import type Docker from 'dockerode';
import { memberName, usedDcsSection, valueAt, withEnvironment } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { scalarText, type Mapping } from '../../cluster/components/patroni/values.js';
import { execute } from '../../infra/docker/exec.js';
import { environmentOf, type ProjectContainer } from './containers.js';

/** A login; the password is absent where the server asks for none. */
export interface Login {
  user: string;
  password: string | undefined;
}

/** What a member's own configuration says, as far as it can be read. */
export interface MemberSettings {
  name: string | undefined;
  /** Logins to try, the most likely first. */
  superusers: Login[];
  /** The login that the REST API asks of clients that change something. */
  rest: Login | undefined;
  /** Where its keys are in the DCS; Patroni's own default without one. */
  namespace: string | undefined;
  dcsToken?: string | undefined;
  /** Its configurations, with their secrets. */
  values?: readonly Mapping[];
  restPort: number | undefined;
  /** Its patroni.yml; undefined where it cannot be read. */
  file: { path: string; text: string } | undefined;
}

/** By product, the variables with the superuser's name and password, and the usual name. */
const SUPERUSER_VARIABLES = [
  ['PATRONI_SUPERUSER_USERNAME', 'PATRONI_SUPERUSER_PASSWORD'],
  ['PGUSER_SUPERUSER', 'PGPASSWORD_SUPERUSER'],
  ['POSTGRES_USER', 'POSTGRES_PASSWORD'],
  ['POSTGRESQL_USERNAME', 'POSTGRESQL_POSTGRES_PASSWORD'],
  ['POSTGRESQL_USERNAME', 'POSTGRESQL_PASSWORD'],
] as const;
const USUAL_SUPERUSER = 'postgres';

/** Patroni's own configuration in one variable (docs/ENVIRONMENT.rst), and Spilo's. */
const YAML_VARIABLES = ['PATRONI_CONFIGURATION', 'SPILO_CONFIGURATION'];

/**
 * Reads a member's configuration from the environment of its container, and from the patroni.yml that `command` names.
 * What cannot be read is left out.
 */
export async function readMemberSettings(
  docker: Docker,
  container: ProjectContainer,
  command: string | undefined,
): Promise<MemberSettings> {
  const environment = environmentOf(container);
  const variables = await withSecretFiles(docker, container, environment);
  const path = fileIn(command);
  const text = await readOfProcess(docker, container, path);
  const texts = [text, ...YAML_VARIABLES.map((name) => variables[name])].map((one) =>
    withEnvironment(tryPyYaml(one ?? '')?.value, variables),
  );
  const get = (...keys: string[]) => texts.map((one) => scalarText(valueAt(one, keys))).find((value) => value !== '');
  const listen = get('restapi', 'listen');
  const restPort = /:(\d+)$/.exec(listen ?? '')?.[1];
  const restUser = get('restapi', 'authentication', 'username');
  return {
    name: texts.map(memberName).find((name) => name !== undefined),
    namespace: get('namespace'),
    dcsToken: get(usedDcsSection(...texts) ?? '', 'token'),
    values: texts,
    restPort: restPort === undefined ? undefined : Number(restPort),
    file: path === undefined || text === undefined ? undefined : { path, text },
    rest:
      restUser === undefined
        ? undefined
        : {
            user: restUser,
            password: get('restapi', 'authentication', 'password'),
          },
    superusers: [
      ...SUPERUSER_VARIABLES.flatMap(([user, password]) =>
        variables[password] === undefined
          ? []
          : [{ user: variables[user] ?? USUAL_SUPERUSER, password: variables[password] }],
      ),
      {
        user: get('postgresql', 'authentication', 'superuser', 'username') ?? USUAL_SUPERUSER,
        password: get('postgresql', 'authentication', 'superuser', 'password'),
      },
    ],
  };
}

/** The path of the patroni.yml on a command line such as `python3 /usr/bin/patroni /config/patroni.yml`. */
function fileIn(command: string | undefined): string | undefined {
  return command?.split(' ').findLast((word) => /\.ya?ml$/.test(word));
}

/** Passwords are often in a file, whose name is in a variable that ends in _FILE. */
async function withSecretFiles(
  docker: Docker,
  container: ProjectContainer,
  environment: Readonly<Record<string, string>>,
): Promise<Record<string, string | undefined>> {
  const files = Object.entries(environment).filter(([name]) => name.endsWith('PASSWORD_FILE'));
  const read = files.map(async ([name, path]) => {
    const text = await readIn(docker, container, path);
    return text === undefined ? [] : [[name.replace(/_FILE$/, ''), text.trim()] as const];
  });
  return { ...Object.fromEntries((await Promise.all(read)).flat()), ...environment };
}

/** A relative path begins in the directory of the process that has it on its command line, and not of the container. */
const FIND_AND_READ = `
for process in /proc/[0-9]*; do
  [ "$process" = "/proc/$$" ] && continue
  tr '\\0' ' ' < "$process/cmdline" | grep -qF -- " $0" && exec cat "$process/cwd/$0"
done
exit 1`;

async function readOfProcess(docker: Docker, container: ProjectContainer, path: string | undefined) {
  if (path === undefined) return undefined;
  if (posix.isAbsolute(path)) return readIn(docker, container, path);
  const { User, WorkingDir } = container.inspected.Config;
  // Without CAP_SYS_PTRACE, only its own user may look where a process is.
  const user = User || 'root';
  return execute(docker, container.id, ['sh', '-c', FIND_AND_READ, path], { user }).catch(() =>
    readIn(docker, container, posix.resolve(WorkingDir || '/', path)),
  );
}

/** The text of a file in a container; undefined where it cannot be read. */
export async function readIn(docker: Docker, { id }: ProjectContainer, path: string): Promise<string | undefined> {
  return execute(docker, id, ['cat', path]).catch(() => undefined);
}
