import { ClientContainer } from '../../scenario/clients/container.js';
import { routeEventOf } from '../../scenario/clients/events.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { containerClientRoutes } from '../../cluster/components/routers.js';
import { startWorkload, type Workload } from '../../scenario/workload/workload.js';
import type { WorkloadConfig } from '../../scenario/workload/protocol.js';
import type { RunState } from '../run-state.js';
import { clientError, startClient } from './start-client.js';

/** Writers of the n-th route with a client count from here on, this far apart; the workload thread's stay below. */
const FIRST_WRITER = 100_000;
const WRITERS_APART = 1000;

/** Starts the workload thread, and the loads of routes whose client is a program in a container. */
export async function startLoads(config: WorkloadConfig, run: RunState, cluster: Cluster): Promise<Workload> {
  const clients: ClientContainer[] = [];
  for (const route of containerClientRoutes(cluster, run.options.scenario.stack.routes)) {
    const { name } = route;
    const writer = FIRST_WRITER + clients.length * WRITERS_APART;
    const container = new ClientContainer(run, {
      onRequest: (request) => run.record(routeEventOf(request, name, writer)),
      onProblem: (problem, lastLines) => run.crash(clientError(name, problem, lastLines)),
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
    reportAccepted: (report) => workload.reportAccepted(report),
    setRates: (rates) => workload.setRates(rates),
    kill: () => workload.kill(),
  };
}
