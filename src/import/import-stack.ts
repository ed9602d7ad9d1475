import { basename } from 'node:path';
import { memberName } from '../components/patroni/node-config.js';
import { PATRONI_IN } from '../components/patroni/versions.js';
import { UsageError } from '../core/errors.js';
import type { HttpEndpoint } from '../core/http.js';
import { readUserText } from '../core/user-text.js';
import { POSTGRESQL_IN } from '../images/packages.js';
import type { ScenarioInput } from '../scenario/schema.js';
import type { Change } from '../topology/changes.js';
import { writeAndReadListeners } from '../topology/custom-haproxy.js';
import { WITH_PGBOUNCER } from '../topology/custom-pgbouncer.js';
import { loadTopology, type Topology } from '../topology/topology.js';
import { rewriteHaproxy } from './haproxy-file.js';
import { Members } from './members.js';
import { readEnvFile, variablesOf } from './env-file.js';
import { takeDcs } from './patroni-dcs.js';
import { readPatroniFiles } from './patroni-file.js';
import { assignNodes, nodeFinder } from './patroni-nodes.js';
import { filled, takeSettings } from './patroni-settings.js';
import { isPgbouncerFile, readPgbouncerFile } from './pgbouncer-file.js';
import { readCluster, type RunningCluster } from './running-cluster.js';
import { Findings, Section } from './section.js';
import { refuseTwoClusters } from './two-clusters.js';
import { nearestPackages } from './versions.js';

type StackInput = NonNullable<ScenarioInput['stack']>;

/** Where the configuration comes from; at least one of them. */
export interface Sources {
  /** The REST API of one of its members. */
  rest?: HttpEndpoint | undefined;
  /** Paths. */
  patroni?: string | readonly string[] | undefined;
  showConfig?: string | undefined;
  envFile?: readonly string[] | undefined;
  haproxy?: string | undefined;
  pgbouncer?: string | undefined;
}

export interface ImportedStack {
  stack: StackInput;
  /** "node1 (10.0.0.11) is patroni1", for each member. */
  members: string[];
  origins: Findings['origins'];
}

/** Settings that no profile fits better than Patroni's own defaults. */
const PROFILE = 'production';
const USUAL_TOPOLOGY = 'haproxy';

/**
 * Reads a cluster's configuration, and makes the `stack` of a scenario from it.
 * @throws UsageError or EnvironmentError, as readCluster, and for a file that is not what it should be.
 */
export async function importStack(sources: Sources): Promise<ImportedStack> {
  const { rest } = sources;
  if (Object.values(sources).every((source) => source === undefined)) {
    throw new UsageError("expected the URL of Patroni's REST API, or --patroni, --haproxy, --pgbouncer with a file", {
      code: 'NOTHING_TO_IMPORT',
    });
  }
  // Files first: a bad one is found before anything is asked.
  const findings = new Findings();
  const envFiles = await Promise.all((sources.envFile ?? []).map(readEnvFile));
  const variables = variablesOf(envFiles.flat());
  const paths = { patroni: [sources.patroni ?? []].flat(), showConfig: sources.showConfig };
  const { nodes, shown } = await readPatroniFiles(paths, envFiles, findings);
  const haproxy = sources.haproxy === undefined ? undefined : await haproxyFile(sources.haproxy);
  const poolerFile = sources.pgbouncer === undefined ? undefined : await pgbouncerFile(sources.pgbouncer);
  const cluster = rest === undefined ? undefined : await readCluster(rest);
  const members = new Members();
  for (const { name, host = name, port } of cluster?.members ?? []) members.add({ name, host, port });
  const files = assignNodes(nodes, members);
  const dcs = takeDcs(nodes, variables, findings);
  const topology = await loadTopology(dcs.topology);
  // Only the nodes of that one have an image with PgBouncer.
  const pgbouncer = topology.name === USUAL_TOPOLOGY ? poolerFile : undefined;
  const ports = await portsOf(topology, pgbouncer !== undefined);
  const own = haproxy && rewriteHaproxy(haproxy.text, haproxy.name, { members, ports });
  const { changes: other, ...packages } = nearestPackages(cluster?.versions ?? {});
  const target = { members, suite: packages.suite };
  const pooler = pgbouncer && readPgbouncerFile(pgbouncer.text, pgbouncer.name, target);
  const names = [...nodes.map(({ values }) => values), ...(cluster?.members ?? [])].flatMap(
    (one) => memberName(one) ?? [],
  );
  const twin = {
    postgresql: Number(POSTGRESQL_IN[packages.suite]),
    patroni: PATRONI_IN[packages.versions?.patroni ?? packages.suite],
    nodeOf: nodeFinder(members, names),
  };
  const { maxRate, ...taken } = takeSettings({ files, ...inForce(cluster, shown, findings) }, twin, findings);
  findings.refuseProblems();
  noteUnknown(sources, { files: files.size, members: members.count }, findings);
  const leadsToPooler = !pgbouncer && haproxy?.text.includes(`:${(await portsOf(topology, true)).clients} `);
  const changes = inOrder([
    ...findings.changes,
    ...(leadsToPooler ? [NO_POOLER] : []),
    ...(poolerFile && !pgbouncer ? [{ at: poolerFile.name, was: 'PgBouncer', why: POOLER_LEFT_OUT }] : []),
    ...other,
    ...(own?.changes ?? []),
    ...(pooler?.changes ?? []),
  ]);
  const knowsNodes = cluster !== undefined || haproxy !== undefined || files.size > 1;
  const settings = {
    ...dcs.settings,
    ...(maxRate === '' ? {} : { basebackupMaxRate: maxRate }),
    ...pooler?.settings,
  };
  const stack: StackInput = {
    topology: topology.name,
    profile: PROFILE,
    ...packages,
    ...(knowsNodes ? { nodes: members.count } : {}),
    ...(dcs.members === undefined ? {} : { dcsNodes: dcs.members }),
    ...filled({ settings, ...taken }),
    ...(pooler ? { pgbouncer: pooler.parameters } : {}),
    ...(own ? { haproxy: own.text } : {}),
    changes,
  };
  return { stack, members: members.describe(), origins: findings.origins };
}

async function haproxyFile(path: string): Promise<{ name: string; text: string }> {
  const text = await readUserText(path, 'a haproxy.cfg');
  refuseTwoClusters(text, path);
  if (writeAndReadListeners(text)) return { name: basename(path), text };
  throw new UsageError(`${path}: expected a port whose health check only the leader passes, got none`, {
    code: 'IMPORT_HAPROXY',
    hint: 'Writes go through the port whose section has `option httpchk GET /primary`, or another path of that kind.',
  });
}

async function pgbouncerFile(path: string): Promise<{ name: string; text: string }> {
  const text = await readUserText(path, 'a pgbouncer.ini');
  if (isPgbouncerFile(text)) return { name: basename(path), text };
  throw new UsageError(`${path}:1:1: expected a pgbouncer.ini with a section [pgbouncer], got none`, {
    code: 'IMPORT_PGBOUNCER',
  });
}

/** The ports of a node: where HAProxy sends clients, and that of Patroni's REST API. */
async function portsOf({ services }: Topology, isPooled: boolean): Promise<{ clients: number; rest: number }> {
  const ofNode = (all: Topology['services']) => all.find(({ role }) => role === 'patroni')?.ports ?? {};
  const { postgres, rest } = ofNode(services);
  const { pgbouncer } = ofNode((await loadTopology(WITH_PGBOUNCER)).services);
  const clients = isPooled ? pgbouncer : postgres;
  if (!clients || !rest) throw new Error('a topology whose nodes have no ports');
  return { clients: clients.container, rest: rest.container };
}

/** What the cluster has now, as opposed to what its files began with. */
function inForce(cluster: RunningCluster | undefined, shown: Section | undefined, findings: Findings) {
  const answer = (at: string, values: Record<string, unknown>, path: string[] = []): Section =>
    new Section(values, () => ({ at, exact: at }), findings, path);
  if (cluster && shown)
    findings.changes.push({
      at: shown.place().at,
      was: 'the whole file',
      why: 'left out: GET /config has what is in force',
    });
  const tags = (cluster?.members ?? []).map(
    (member, index) =>
      [`patroni${index + 1}`, answer('GET /cluster', member.tags ?? {}, [member.name, 'tags'])] as const,
  );
  return { current: cluster ? answer('GET /config', cluster.config) : shown, tags: new Map(tags) };
}

const POOLER_LEFT_OUT = 'left out: the stack has it only beside nodes with etcd';
const NO_POOLER: Change = {
  at: 'not known',
  was: "HAProxy leads to PgBouncer's usual port",
  why: 'assumed: PostgreSQL itself; --pgbouncer FILE puts a PgBouncer beside each node',
};

/** What none of the sources says. */
function noteUnknown({ rest, haproxy }: Sources, known: { files: number; members: number }, findings: Findings): void {
  const { files, members } = known;
  const countsFiles = rest === undefined && haproxy === undefined;
  if (countsFiles)
    findings.assume(
      'number of nodes',
      `${files > 1 ? 'one for each file' : 'that of the topology'}; write nodes where there are others`,
    );
  if (files > 0 && (files < members || (countsFiles && files === 1)))
    findings.assume(
      "the other nodes' files",
      'the same, but for tags and recovery_conf; give --patroni once for each node',
    );
  if (rest === undefined) findings.assume('versions', "those of Debian's usual release; write suite or versions");
  if (haproxy === undefined)
    findings.assume('way of clients', `HAProxy with the checks of profile ${PROFILE}; --haproxy FILE`);
}

/** Each difference once: first those that can change a result, then assumptions, then routine ones. */
function inOrder(changes: readonly Change[]): Change[] {
  const rank = ({ routine, at }: Change): number => (routine ? 2 : Number(at === 'not known'));
  const distinct = new Map(changes.map((change) => [JSON.stringify(change), change]));
  return [...distinct.values()].toSorted((a, b) => rank(a) - rank(b));
}
