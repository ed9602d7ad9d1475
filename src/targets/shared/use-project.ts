import { EnvironmentError, NotPossibleError } from '../../core/errors.js';
import type { Cleanup } from '../../core/cleanup.js';
import { patroniStatus, isLeader } from '../../cluster/components/patroni/client.js';
import type { Engine } from '../../infra/docker/engine.js';
import { newRunOwner, ownerState, parseRunLabel, runLabelOf } from '../../infra/docker/labels.js';
import { Journal, openEntries } from '../../scenario/faults/journal.js';
import { faultOf } from '../../scenario/faults/registry.js';
import { checkScenario } from '../../scenario/file/check.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { isFault, singleSteps } from '../../scenario/file/steps.js';
import { POOLER_NAMES } from '../../cluster/components/router-models.js';
import { askProxies, type RunningProxies } from '../inspect/proxies.js';
import { versionsOf } from '../stack/ready.js';
import { endpointOf, patroniNodes, portOf, type Cluster } from '../../cluster/components/cluster.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOfProject } from '../../cluster/topology/project.js';
import { orphansOnEngine } from '../stack/orphans.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import type { FoundProject } from './target.js';
import type { UndoTarget, StoredUndo } from '../../scenario/faults/undo/define-undo.js';
import { type DropTables, dropTables } from './drop-tables.js';
import { requireConsentedPlan } from './plan.js';

/**
 * Takes the user's own running project for a run, in the place of a stack of ours. `cleanup` removes our tables
 * from it; nothing else of it is ours. `removed` is called with what is left on the engine.
 * @throws EnvironmentError `PROJECT_IN_USE` while another run breaks it, or if an earlier one left a fault in it.
 */
export async function useProject(
  {
    engine,
    project,
    toolsImage,
    firstLeader = project.description.leader,
    crash = () => undefined,
    signal,
  }: {
    /** Ends the run with an error of work in the background. */
    crash?: ((error: Error) => void) | undefined;
    signal?: AbortSignal | undefined;
    engine: Engine | undefined;
    project: FoundProject;
    toolsImage: string | undefined;
    /** The member that led when the command began, which may be several runs ago. */
    firstLeader?: string | undefined;
  },
  cleanup: Cleanup,
  removed: (left: string[]) => void,
): Promise<{ cluster: Cluster; journal: Journal }> {
  refuseInUse(project);
  const runId = runLabelOf(newRunOwner(false));
  const { nodes, network, scope, namespace, credentials, needsTls, description, way } = project;
  const versionless = {
    runId,
    nodes,
    network,
    scope,
    namespace,
    patroniFiles: project.patroniFiles ?? {},
    credentials,
    needsTls,
    loadCheck: project.loadCheck,
    way,
    toolsImage,
    isUserProject: true as const,
    composeProject: description.name,
    topology: topologyOfProject(description),
  };
  const members = patroniNodes(versionless);
  const [first] = members;
  if (!first) throw new Error('a project without members');
  const journal = new Journal(runId, engine?.place);
  const remotes = remotesOf(engine, versionless, project.target.remoteOf);
  let dropped = 0;
  cleanup.add('the journal', () => journal.end(dropped));
  // Before the tables are ours to drop: another drill may be using them.
  await project.target.take?.({ remotes, runId, journal, cleanup, crash, signal });
  const tables: UndoTarget & DropTables = {
    undo: 'drop-tables',
    ref: first.ref,
    node: description.name,
    hosts: members.map((node) => ({
      ...endpointOf(node, 'postgres'),
      tunnel: portOf(node, 'postgres').tunnel,
      name: node.name,
    })),
    lead: firstLeader === undefined ? undefined : { member: firstLeader, scope },
    user: description.superuser ?? description.user,
    password: credentials.superuser,
    database: description.database,
    needsTls,
  };
  const tablesEntry = journal.open(tables);
  journal.stackIsUp(toolsImage);
  cleanup.add(
    description.hosts ? `the schema patroni_chaos in the database ${description.database}` : 'the compose project',
    async () => {
      await dropTables.undo(remotes, tables);
      dropped = tablesEntry;
      removed(engine ? await orphansOnEngine(engine, runId) : []);
    },
  );
  const statuses = await Promise.all(members.map((node) => patroniStatus(node)));
  const leader = statuses.find(isLeader);
  if (!leader) throw new EnvironmentError(`no member of ${description.name} is the leader`, { code: 'STACK_UNFIT' });
  const [versions, proxies] = await Promise.all([versionsOf(versionless, leader), askProxies(remotes, nodes)]);
  if (proxies.haproxyVersion !== undefined) versions['haproxy'] = proxies.haproxyVersion;
  return { cluster: { ...versionless, versions, pooler: poolerOf(project, proxies) }, journal };
}

/** A pooler that runs beside a member may be behind any proxy. One that is a node is where clients come in. */
function poolerOf({ pooler: known, nodes }: FoundProject, { pooler: running }: RunningProxies): Cluster['pooler'] {
  const isCentral = nodes.some(({ role }) => POOLER_NAMES.some((name) => name === role));
  return (known ?? running) && { isCentral, ...known, ...running };
}

/** Two runs would take each other's faults for outages, and a fault that was not healed for one of their own. */
function refuseInUse({ containers = [], nodes, description }: FoundProject): void {
  const isOurs = ({ ref }: StoredUndo) =>
    containers.some(({ id }) => id === ref.id) || nodes.some((node) => isSameRef(node.ref, ref));
  const other = openEntries().find(({ runId, records }) => {
    const owner = parseRunLabel(runId);
    return owner !== null && ownerState(owner) === 'alive' && records.some(isOurs);
  });
  if (!other) return;
  if (parseRunLabel(other.runId)?.pid === process.pid) {
    throw new EnvironmentError(`an earlier run could not undo everything in the project ${description.name}`, {
      code: 'PROJECT_IN_USE',
      hint: 'Run `patroni-chaos heal`, then the remaining scenarios.',
    });
  }
  throw new EnvironmentError(`another run is breaking the project ${description.name}`, {
    code: 'PROJECT_IN_USE',
    hint: 'Wait until it has ended.',
  });
}

/** @throws NotPossibleError for a scenario that makes no sense on the user's own project. */
export async function requireFit(scenario: Scenario, found?: FoundProject): Promise<void> {
  const { project, profile } = scenario.stack;
  if (!project) return;
  const erasing = singleSteps(scenario.steps)
    .filter(isFault)
    .find(({ step }) => faultOf(step).erasesData);
  if (erasing) {
    throw new NotPossibleError(`not done to the project ${project.name}: ${erasing.step.fault} deletes data`);
  }
  const context = { topology: topologyOfProject(project), profile: await loadProfile(profile) };
  const [issue] = checkScenario(scenario, context);
  if (issue) throw new NotPossibleError(`not possible on the project ${project.name}: ${issue.message}`);
  if (found) requireConsentedPlan(scenario, found);
}
