import { seededRandom } from '../../core/random.js';
import { createRemovalError } from '../../core/removal.js';
import type { AcceptedConnections } from '../../core/accepted-connections.js';
import { poolModesIn } from '../../cluster/components/router-models.js';
import { Injector } from '../../scenario/faults/injector.js';
import { type Workload, startWorkload } from '../../scenario/workload/workload.js';
import { ClientContainer } from '../../scenario/clients/container.js';
import { routeEventOf } from '../../scenario/clients/events.js';
import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import { containerClientRoutes } from '../../cluster/components/routers.js';
import type { WorkloadConfig } from '../../scenario/workload/protocol.js';
import { clientError, startClient } from './start-client.js';
import { recordBootstrap } from '../stack/bootstrap.js';
import { effectiveConfig } from '../config/effective.js';
import { confirmPassThrough } from '../config/pass-through-settings.js';
import { startObservers } from '../observe/observers.js';
import type { ReadyStack } from '../parts/part.js';
import { hasUsersProxy } from '../../scenario/file/users-proxy.js';
import { awaitBaseline } from './steady.js';
import { listClientPorts } from './client-ports.js';
import { applyTimeouts, chooseTimeouts } from './own-timeouts.js';
import { workloadOf } from './targets.js';
import { learnSecrets } from '../observe/learn-secrets.js';
import { stamp, type RunState } from '../run-state.js';
import { CONTAINERS } from '../../targets/stack/effects.js';
import { openSuperuserSession } from './superuser-session.js';
import { hasService } from '../../scenario/clients/service/options.js';
import { makePatient } from './outlast-rto.js';
import { watchRemovals } from '../observe/removal.js';

/** Writers of the n-th route with a client count from here on, this far apart; the workload thread's stay below. */
const FIRST_WRITER = 100_000;
const WRITERS_APART = 1000;

/** Records the configuration in force, and starts the observers, the load and the injector. */
export async function observeAndLoad(run: RunState, stack: ReadyStack) {
  const { scenario, seed, settings } = run.options;
  const { cluster, journal, targets, remotes } = stack;
  const { record } = run.recorder;
  await learnSecrets(run, stack);
  const clocks = await Promise.all(
    cluster.nodes.map(async ({ name, ref }) => [name, await remotes.remoteOf(ref).clock()] as const),
  );
  const found = await effectiveConfig(cluster, scenario, settings);
  const free = settings.passThrough
    ? { free: await confirmPassThrough(cluster, targets.direct, settings.passThrough) }
    : {};
  const inForce = { kind: 'config', id: 0, ...stamp(run, 'patroni-rest'), ...found, ...free } as const;
  const config = chooseTimeouts(inForce, scenario, targets, cluster.way?.virtualIps);
  record(config);
  await recordBootstrap(cluster, targets.direct, run.clock, record);
  const logsDir = run.directory.file('logs');
  const isServing = hasService(scenario.clients);
  const hooks = {
    pollRate: run.pollRate,
    engineLost: run.crash,
    reportAccepted: (report: AcceptedConnections) => workload?.reportAccepted(report),
    routes: scenario.stack.routes,
    hasApplication: () => isServing || scenario.testFunctions !== undefined,
  };
  let workload: Workload | null = null;
  watchRemovals(run);
  const observers = await startObservers(remotes, cluster, logsDir, run.clock, record, hooks);
  run.cleanup.add('the observers', async () => {
    const failures = await observers.close();
    if (failures.length > 0) throw new Error(failures.join('; '));
  });
  // On the user's own project nothing tells.
  const poolsTransactions =
    poolModesIn(config).some((mode) => mode !== 'session') || scenario.stack.project !== undefined;
  const client = applyTimeouts(
    workloadOf(makePatient(scenario), targets, { seed, poolsTransactions }),
    config,
    scenario.userOptions?.clientTimeoutMs,
  );
  // The time at which a node says it executed a write means nothing where its clock can jump.
  const nodeClock = cluster.topology.hasNodeClocks ? {} : { nodeClocks: Object.fromEntries(clocks) };
  const load = { ...client, sparesProxy: hasUsersProxy(scenario.stack), ...nodeClock, clock: run.origin };
  const running = await startLoads(load, run, cluster);
  workload = running;
  run.cleanup.add('the workload', () => running.kill());
  const context = {
    ...remotes,
    cluster,
    connect: (node: string, database?: string) => openSuperuserSession(targets, node, database),
    listClientPorts: run.options.project ? undefined : (node: StackNode) => listClientPorts(node, targets),
    target: run.options.project?.target ?? CONTAINERS,
    clock: run.clock,
    signal: run.signal,
    hasApplication: (run.options.liveSteps ?? scenario.testExpects) !== undefined || hasService(scenario.clients),
  };
  const resolve = {
    random: seededRandom(seed),
    oldLeader: () => run.view.oldLeader,
    lastLeader: () => run.view.lastLeader,
  };
  const injector = new Injector({ ...context, ...resolve }, journal, record, () => awaitLoadBaseline(run));
  const { loopWaitMs, retryTimeoutMs, ttlMs } = config.patroni;
  return { injector, workload: running, loop: { ...context, loopWaitMs, retryTimeoutMs, ttlMs } };
}

function awaitLoadBaseline(run: RunState): Promise<void> {
  // The caller times its fault against its own code. The judge notes a thin baseline.
  if (run.options.scenario.testExpects) return Promise.resolve();
  const { recorder, view, clock, signal } = run;
  const { load, isBuiltIn = false } = run.options.scenario;
  return awaitBaseline({
    events: recorder.events,
    leader: view.leader,
    writesPerSecond: load.writesPerSecond,
    isBuiltIn,
    now: () => clock.now(),
    signal,
  });
}

/** Starts the workload thread, and the loads of routes whose client is a program in a container. */
async function startLoads(config: WorkloadConfig, run: RunState, cluster: Cluster): Promise<Workload> {
  const clients: ClientContainer[] = [];
  for (const route of containerClientRoutes(cluster, run.options.scenario.stack.routes)) {
    const { name } = route;
    const writer = FIRST_WRITER + clients.length * WRITERS_APART;
    const container = new ClientContainer(run, {
      onRequest: (request) => run.record(routeEventOf(request, name, writer)),
      onProblem: (problem, lastLines) => run.crash(clientError(name, problem, lastLines)),
      onRemoved: () => run.crash(createRemovalError(`the client ${name}`)),
    });
    const client = { name, driver: route.route.client, settings: {} };
    await startClient(run, container, { client, cluster, route, writer });
    clients.push(container);
  }
  const workload = startWorkload(config, run.record, run.crash, run.pollRate);
  return {
    drain: async () => {
      await Promise.all([workload.drain(), ...clients.map((client) => client.stop())]);
    },
    listUnanswered: workload.listUnanswered,
    reportAccepted: (report) => workload.reportAccepted(report),
    setRates: (rates) => workload.setRates(rates),
    kill: () => workload.kill(),
  };
}
