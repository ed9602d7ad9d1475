import { z } from 'zod';
import { patroniMembers } from '../../cluster/components/patroni/client.js';
import { memberName } from '../../cluster/components/patroni/node-config.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import { getOnce, type HttpTls } from '../../core/http.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import { addressOf, type ProjectContainer } from './containers.js';
import type { Mapping } from '../shared/map-option.js';
import { portIn, readRestTls, restLoginOf, type Patroni } from '../inspect/patroni.js';
import { runs } from '../inspect/running.js';
import { programNamed } from '../inspect/survey.js';
import type { ContainerHost } from './hosts.js';
import type { Login } from '../find/logins.js';
import { listSuperusers, readMemberConfig } from './member-config.js';
import { reachOf } from './reach.js';
import type { UsualPort } from '../find/usual-ports.js';
import { parseAnswer } from '../../core/json.js';

const ANSWER_MS = 2000;
/** Marks what `docker compose run` has left. */
const ONE_OFF = 'com.docker.compose.oneoff';
/** The oldest Patroni that the harness has measured. */
const OLDEST_PATRONI = '2.0';

/** A member of the cluster. */
export interface Member extends Patroni {
  container: ProjectContainer;
  /** Logins to try, the likeliest first. */
  superusers: Login[];
  scope: string;
  system: string | undefined;
  node: StackNode;
}

const statusSchema = z.object({
  patroni: z.object({ version: z.string(), scope: z.string(), name: z.string().optional() }),
  database_system_identifier: z.string().optional(),
});

/**
 * Asks the containers that run Patroni, or those that `--map patroni=` names.
 * @returns the members that answer, and why others do not.
 * @throws UsageError `TWO_CLUSTERS`; EnvironmentError `PATRONI_TOO_OLD`, `PORT_UNREACHABLE`.
 */
export async function findMembers(
  engine: Engine,
  running: readonly ContainerHost[],
  { map, usual }: { map: readonly Mapping[]; usual: UsualPort },
): Promise<{ members: Member[]; silent: string[] }> {
  const mapped = map.filter(({ what }) => what === 'patroni');
  const asked = running.filter((host) =>
    mapped.length > 0 ? mapped.some(({ service }) => service === host.container.service) : runs(host, 'patroni'),
  );
  const stopped = mapped.filter(({ service }) => !running.some(({ container }) => container.service === service));
  const silent = stopped.map(({ service }) => `${service} (it does not run)`);
  const answers = await Promise.all(
    asked.map(async (one) => {
      const port = mapped.find(({ service }) => service === one.container.service)?.port;
      return identify(engine, one, { port, usual }).catch((error: unknown) => {
        if (error instanceof EnvironmentError && error.code !== 'BAD_ANSWER') throw error;
        silent.push(`${one.container.service} (${messageOf(error)})`);
        return null;
      });
    }),
  );
  const members = answers.filter((member) => member !== null);
  refuseTwoClusters(members);
  return { members, silent };
}

/**
 * The services that do not run, and would start Patroni or the same as a member. Without them the cluster would look
 * whole, only smaller. The exit code tells nothing: a Patroni that is PID 1 ends with 0 after a crash too.
 * None where `--map patroni=` names the members.
 */
export function deadMembers(
  containers: readonly ProjectContainer[],
  members: readonly Pick<Member, 'container'>[],
  map: readonly Mapping[],
): string[] {
  if (map.some(({ what }) => what === 'patroni')) return [];
  const commandOf = ({ inspected: { Config } }: ProjectContainer): string =>
    [Config.Entrypoint, Config.Cmd].flat().filter(Boolean).join(' ');
  // The files of the members differ in their numbers, as do the images that Compose builds for them.
  const kindOf = (one: ProjectContainer): string =>
    `${one.inspected.Config.Image} ${commandOf(one)}`.replaceAll(/\d+/g, '');
  const ofMembers = members.map(({ container }) => kindOf(container));
  return containers
    .filter(({ inspected: { State, Config } }) => !State.Running && Config.Labels[ONE_OFF] !== 'True')
    .filter((one) => ofMembers.includes(kindOf(one)) || isDaemon(commandOf(one)))
    .map(({ service, inspected }) => `${service} (exited with code ${inspected.State.ExitCode})`);
}

/** An option such as `--validate-config` makes a job of Patroni. */
function isDaemon(command: string): boolean {
  return programNamed(command.split(' ')) === 'patroni' && !command.includes(' --');
}

async function identify(
  engine: Engine,
  host: ContainerHost,
  { port, usual }: { port: number | undefined; usual: UsualPort },
): Promise<Member> {
  const { container } = host;
  const patroni = await readMemberConfig(host);
  const rest = reached(engine, container, port ?? portIn(patroni, 'restapi') ?? usual('patroni', 'rest'));
  const { answer, endpoint } = await askStatus(rest, await readRestTls(patroni).catch(() => undefined));
  const { version, scope, name: told } = answer.patroni;
  if (!isSince(version, OLDEST_PATRONI)) {
    throw new EnvironmentError(`${container.service} has Patroni ${version}; ${OLDEST_PATRONI} is the oldest known`, {
      code: 'PATRONI_TOO_OLD',
      hint: 'Its REST API lacks what a run has to ask. Try it with a newer Patroni.',
    });
  }
  const ports = new Map<string, PublishedPort>([['rest', { ...endpoint, ...restLoginOf(patroni) }]]);
  const ip = addressOf(container);
  const node: StackNode = { name: told ?? '', role: 'patroni', ref: { via: 'docker', id: container.id }, ip, ports };
  const listed = await patroniMembers(node, ANSWER_MS);
  const ownName = told ?? memberName(patroni.values) ?? container.inspected.Config.Hostname;
  const own = listed.find(({ name }) => name === ownName);
  if (!own) throw new Error('the cluster does not list it yet');
  ports.set('postgres', reached(engine, container, own.port ?? usual('patroni', 'postgres')));
  const superusers = await listSuperusers(host, patroni);
  const system = answer.database_system_identifier;
  return { ...patroni, container, superusers, scope, system, node: { ...node, name: own.name } };
}

/**
 * With the TLS of its configuration, or else without, or else with any, since the configuration may not have been read.
 * Certificates of test clusters are seldom signed by a known authority.
 */
async function askStatus(rest: PublishedPort, tls: HttpTls | undefined) {
  const ask = async (endpoint: PublishedPort) => {
    const { body } = await getOnce(endpoint, '/patroni', ANSWER_MS);
    return { answer: statusSchema.parse(parseAnswer(body, 'the REST API')), endpoint };
  };
  const asConfigured = tls ? ask({ ...rest, tls }).catch(() => ask(rest)) : ask(rest);
  return asConfigured.catch(() => ask({ ...rest, tls: { rejectUnauthorized: false } }));
}

/** @throws EnvironmentError `PORT_UNREACHABLE` */
function reached(engine: Pick<Engine, 'host'>, container: ProjectContainer, port: number): PublishedPort {
  const found = reachOf(container, port, engine);
  if (found) return found;
  throw new EnvironmentError(`cannot reach port ${port} of ${container.service}: it is not published`, {
    code: 'PORT_UNREACHABLE',
    hint: 'Publish it. Unpublished ports can be reached only from the Linux host of an engine that runs as root.',
  });
}

function refuseTwoClusters(members: readonly Member[]): void {
  const [first] = members;
  const differs = ({ scope, system }: Member) =>
    scope !== first?.scope || (system !== undefined && first.system !== undefined && system !== first.system);
  if (!first || !members.some(differs)) return;
  const named = members.map(({ container, scope }) => `${container.service} (${scope})`);
  throw new UsageError(`expected one cluster in this project, got several: ${named.join(', ')}`, {
    code: 'TWO_CLUSTERS',
    hint: `Name the members of the one that you mean: --map patroni=${first.container.service} --map patroni=…`,
  });
}
