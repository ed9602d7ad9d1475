import { createHash } from 'node:crypto';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { COMPOSE_PROJECT, newRunOwner, runLabelOf } from '../../../docker/labels.js';
import { runHelper } from '../../../docker/helper-container.js';
import { withLabels } from '../../../docker/sweep.js';

/** Fields of a container that differ after each of its starts, by hand too. */
const VOLATILE =
  /^(Pid|StartedAt|FinishedAt|ExecIDs|SandboxID|SandboxKey|EndpointID|ResolvConfPath|Health|ExitCode|RestartCount)$/;

/** Files that PostgreSQL, etcd and HAProxy write themselves, and the folders that hold them. */
const WRITTEN_BY_CLUSTER = new RegExp(
  '^/(tmp|run|var/run)(/|$)|/data/(base|global|log|pg_\\w+|current_logfiles|postmaster\\.(pid|opts)|standby\\.signal|' +
    'patroni\\.dynamic\\.json|backup_manifest|backup_label\\.old)(/|$)',
);

/** What a replica has and a leader has not. Patroni writes them with each change of role. */
const OF_ROLE = /^(primary_conninfo|primary_slot_name|recovery_target\w*|restore_command|# recovery\.conf)\b/;

const RULES = `
# Only rules: a table is listed once it was looked at. Without those of the engine's DNS, whose ports differ after each
# start.
iptables-save | grep '^-A' | grep -v DOCKER_ || true
ip6tables-save | grep '^-A' || true
if command -v tc > /dev/null; then tc qdisc show; fi`;

/**
 * Everything of a compose project that is not the cluster's own doing, one fact a line: containers, networks and
 * volumes as the engine has them; packet filters inside and outside; files that changed in the containers; the
 * configuration; and a dump of all databases.
 */
export async function fingerprint(docker: Docker, project: string, toolsImage: string): Promise<string[]> {
  const { containers, networks, volumes } = await withLabels(docker, [`${COMPOSE_PROJECT}=${project}`]);
  const runId = runLabelOf(newRunOwner(false));
  const inside = await Promise.all(
    containers.map(async ({ Id, Names: [name = ''] }) => {
      const container = docker.getContainer(Id);
      const rules = await runHelper(docker, {
        image: toolsImage,
        runId,
        containerId: Id,
        network: true,
        script: RULES,
      });
      const changes = ((await container.changes()) as { Path: string }[] | null) ?? [];
      const files = changes.map(({ Path }) => Path).filter((path) => !WRITTEN_BY_CLUSTER.test(path));
      const lines = [
        ...factsOf(await container.inspect()),
        ...rules.split('\n'),
        ...files.map((path) => `file ${path}`),
      ];
      return [...lines, ...(await databaseOf(Id))].map((line) => `${name} ${line}`);
    }),
  );
  const inspected = await Promise.all(networks.map(({ Id }) => docker.getNetwork(Id).inspect() as Promise<unknown>));
  const bridges = networks.map(({ Id }) => `br-${Id.slice(0, 12)}`);
  const { stdout: host } = await execa('iptables-save');
  const outside = host.split('\n').filter((line) => bridges.some((bridge) => line.includes(bridge)));
  return [...inside.flat(), ...factsOf(inspected), ...factsOf(volumes), ...outside].sort();
}

/** One line for each value, with its path. */
function factsOf(value: unknown, path = ''): string[] {
  if (typeof value !== 'object' || value === null) return [`${path} = ${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([key, own]) => (VOLATILE.test(key) ? [] : factsOf(own, `${path}.${key}`)));
}

/** The configuration files of a member, and everything that its databases hold; empty for a container without one. */
async function databaseOf(id: string): Promise<string[]> {
  const inContainer = async (script: string) => {
    const { stdout } = await execa('docker', ['exec', '--env', 'PGPASSWORD=postgres', id, 'sh', '-c', script]);
    return stdout.split('\n');
  };
  const [data = ''] = await inContainer('ls -d /var/lib/postgresql/data/PG_VERSION 2> /dev/null || true');
  if (data === '') return [];
  const files = await inContainer('cd /var/lib/postgresql/data && grep -H "" *.conf');
  // Newer versions of pg_dump begin with a random word.
  const dump = await inContainer("pg_dumpall -h 127.0.0.1 -U postgres | grep -vE '^.(un)?restrict '");
  const settings = files.filter((line) => !OF_ROLE.test(line.replace(/^[^:]*:/, '')));
  const objects = dump.filter((line) => line.startsWith('CREATE ')).length;
  const hash = createHash('sha256').update(dump.join('\n')).digest('hex');
  return [...settings, `dump of ${objects} objects: ${hash}`];
}
