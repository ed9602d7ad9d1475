import { UsageError } from '../../core/errors.js';
import { nameWait } from '../../core/open-waits.js';
import { FIRST_CLIENT_WRITER, type StatementError } from '../../history/client.js';
import { clientsOf } from '../../scenario/clients/schema.js';
import { clientRouteIssues } from '../../scenario/file/checks/clients.js';
import { attributeErrors } from '../../verdict/measure/routes/statement-errors.js';
import { createDriver } from '../clients/driver.js';
import { RunningClient } from '../clients/running-client.js';
import { Service } from '../clients/service.js';
import type { RunState } from '../run-state.js';
import type { PartHooks } from './part.js';

/** Real drivers, users' images and HTTP services that go through the faults, beside the load. */
export function clients(run: RunState): PartHooks {
  const all = clientsOf(run.options.scenario.clients).map(
    (client) =>
      new RunningClient(run, client, (listener) =>
        client.url === undefined ? createDriver(run, client, listener) : new Service(run, client, listener),
      ),
  );
  const logged: StatementError[] = [];
  run.recorder.subscribe((event) => {
    if (event.kind === 'statement-error') logged.push(event);
  });
  const services = all.filter(({ client }) => client.url !== undefined);
  const listErrors = (one: RunningClient): StatementError[] => {
    if (!services.includes(one)) return [];
    const requests = new Map(services.map(({ client, writes }) => [client.name, writes]));
    const context = { faultMs: findFaultMs(run), hasOtherPrograms: run.options.scenario.stack.project !== undefined };
    const { own = [], shared = [] } = attributeErrors(logged, requests, context).get(one.client.name) ?? {};
    // The judge needs to see whether those that may be its own come to an end.
    return [...own, ...shared].sort((a, b) => a.t - b.t);
  };
  return {
    beforeStack: async () => {
      const [issue] = clientRouteIssues(run.options.scenario, run.options);
      if (issue) throw new UsageError(`--clients: ${issue.message}`, { code: 'CLIENTS' });
      for (const one of all) await one.requireImage();
      for (const one of all) await one.program.check?.();
    },
    stackReady: async (stack) => {
      for (const one of all) await one.launch(stack);
    },
    loadStarted: async (stack) => {
      // One at a time: pools that fill at once can keep a slow leader from answering any login in time.
      for (const [index, one] of all.entries()) {
        await one.start(stack, FIRST_CLIENT_WRITER + index);
        await one.awaitWorking();
      }
    },
    beforeFaults: async () => {
      await Promise.all(all.map((one) => one.awaitBaseline()));
    },
    beforeDrain: async () => {
      const times = { faultMs: findFaultMs(run), healthyMs: findHealthyMs(run) };
      const stop = (one: RunningClient): Promise<void> =>
        nameWait({ what: `${one.client.name} to recover` }, () =>
          one.stopWhenRecovered({ ...times, listErrors: () => listErrors(one) }),
        );
      await Promise.all(all.map(stop));
    },
    afterFinalRead: async () => {
      for (const one of all) await one.program.readWrites?.();
    },
  };
}

/** When the first step acted on the cluster. In a run without such a step, when the steps began. */
function findFaultMs({ recorder: { events } }: RunState): number {
  const fault = events.find((event) => event.kind === 'fault' || (event.kind === 'step' && event.effect === 'change'));
  return (fault ?? events.findLast((event) => event.kind === 'phase' && event.phase === 'faults'))?.t ?? 0;
}

/** When the last wait for the cluster and its routes ended. */
function findHealthyMs({ recorder, clock }: RunState): number {
  return recorder.events.findLast(({ kind }) => kind === 'waited')?.t ?? clock.now();
}
