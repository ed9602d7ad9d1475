import { z } from 'zod';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import type { Host } from '../inspect/connect.js';
import { UNIT_OF } from '../inspect/survey.js';
import { parseAnswer } from '../../core/json.js';
import { describeFailure } from '../../core/command-failure.js';

const orEmpty = <T>(values: z.ZodType<T>) =>
  z
    .record(z.string(), values)
    .nullish()
    .transform((record) => record ?? {});

const containerSchema = z.object({
  Id: z.string(),
  Name: z.string().transform((name) => name.replace(/^\//, '')),
  State: z.object({ Pid: z.number() }),
  Config: z.object({ Image: z.string(), Labels: orEmpty(z.string()), StopTimeout: z.number().nullish() }),
  HostConfig: z.object({
    AutoRemove: z.boolean(),
    NetworkMode: z.string(),
    PidMode: z.string(),
    IpcMode: z.string(),
    RestartPolicy: z.object({ Name: z.string() }),
    Tmpfs: orEmpty(z.string()),
  }),
  Mounts: z.array(
    z.object({ Type: z.string(), Name: z.string().optional(), Source: z.string(), Destination: z.string() }),
  ),
  GraphDriver: z.object({ Data: orEmpty(z.string()) }).nullish(),
  NetworkSettings: z.object({
    Ports: orEmpty(z.array(z.object({ HostIp: z.string(), HostPort: z.string() })).nullable()),
    Networks: orEmpty(z.object({ IPAddress: z.string() })),
  }),
});

/** What `docker inspect` says of a running container, without its variables. */
export type Container = z.output<typeof containerSchema>;

/** A running `docker` or `docker-compose` command. It may act when its container ends. */
export interface Client {
  argv: string[];
  /** The systemd service that is its own. */
  unit: string | undefined;
}

/** The Docker engine of a host. */
export interface HostEngine {
  /** The path of the command, since the guard has another PATH than a login. */
  docker: string;
  startsAtBoot: boolean;
  containers: Container[];
  /** By the name of a network. */
  drivers: ReadonlyMap<string, string>;
  clients: Client[];
  /** By the pid of a process. */
  cgroups: ReadonlyMap<number, string>;
}

/** Prints the pid of root's engine. Without one, `docker` must not run: its socket would start the engine. */
export const FIND_ENGINE = 'pgrep -ox -u 0 dockerd';

/** A process with three pids is in a container of a container, which this engine does not know. */
const LOOK = `${UNIT_OF}
engine=$(${FIND_ENGINE}) && docker=$(command -v docker) || exit 0
ids=$(docker ps -q) && docker network ls --format 'network {{.Name}} {{.Driver}}' || exit
echo "docker $docker"; echo "boot $(systemctl is-enabled -- "$(unit_of /proc/$engine 0)" 2>/dev/null)"
[ -z "$ids" ] || docker container inspect --format 'container {{json .}}' $ids
for pid; do
  [ "$(grep -s ^NSpid /proc/$pid/status | wc -w)" -gt 3 ] || echo cgroup $pid $(cat /proc/$pid/cgroup)
done
for pid in $(pgrep -x 'docker|docker-compose'); do
  echo "client $(base64 -w0 /proc/$pid/cmdline) $(unit_of /proc/$pid $(ps -o ppid= -p $pid))"
done; true`;

/**
 * Asks the engine of a host for its containers, and the kernel for the cgroups of these processes. Only reads.
 * @throws EnvironmentError `HOST_ENGINE` if it runs and does not answer.
 */
export async function readEngine({ name, remote }: Host, pids: readonly number[]): Promise<HostEngine> {
  const command = ['sh', '-c', LOOK, 'sh', ...pids.map(String)];
  const result = await remote.exec(command, { timeoutMs: timeout('step') });
  if (result.exitCode === 0) return parseEngine(result.stdout, name);
  throw new EnvironmentError(`cannot list the containers of ${name}: ${describeFailure(result, command)}`, {
    code: 'HOST_ENGINE',
    hint: '`sudo docker ps` has to work there.',
  });
}

function parseEngine(output: string, host: string): HostEngine {
  const lines = output.split('\n');
  const rows = (name: string): string[] =>
    lines.filter((line) => line.startsWith(`${name} `)).map((line) => line.slice(name.length + 1));
  const pairs = (name: string): [string, string][] =>
    rows(name).map((row) => [row.split(' ', 1).join(), row.replace(/^\S* ?/, '')]);
  return {
    docker: rows('docker').join(),
    startsAtBoot: rows('boot').includes('enabled'),
    containers: rows('container').map((json) => containerSchema.parse(parseAnswer(json, `Docker on ${host}`))),
    drivers: new Map(pairs('network')),
    clients: pairs('client').map(([command, unit]) => ({
      argv: Buffer.from(command, 'base64').toString().split('\0'),
      unit: unit || undefined,
    })),
    cgroups: new Map(pairs('cgroup').map(([pid, cgroup]) => [Number(pid), cgroup])),
  };
}

/** Whether a word of a command, or of a mode such as `container:NAME`, stands for that container. */
export function isNameOf({ Id, Name }: Container, word: string): boolean {
  return word === Name || (word.length >= 12 && Id.startsWith(word));
}
