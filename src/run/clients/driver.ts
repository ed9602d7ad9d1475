import { createRemovalError } from '../../core/removal.js';
import { ClientContainer } from '../../scenario/clients/container.js';
import { clientWriteOf } from '../../scenario/clients/events.js';
import type { Client } from '../../scenario/clients/schema.js';
import { clientError, startClient } from '../load/start-client.js';
import type { RunState } from '../run-state.js';
import type { ClientProgram, ProgramListener } from './program.js';

/** A container that writes to the ledger's table, and reports each request. */
export function createDriver(run: RunState, client: Client, { onWrite, onProblem }: ProgramListener): ClientProgram {
  const { name } = client;
  const container = new ClientContainer(run, {
    onRequest: (request) => onWrite(clientWriteOf(request, name)),
    onConnect: (attempt) => run.record({ kind: 'client-connect', unc: 0, src: name, client: name, ...attempt }),
    onProblem,
    onRemoved: () => run.crash(createRemovalError(`the client ${name}`)),
  });
  return {
    describeStart: () => ({}),
    describeEnd: () => ({ driver: container.hello?.driver }),
    start: ({ cluster }, route, writer) => {
      // With sent_us 0, the readers of the load never take such a row for the newest.
      const sql = `INSERT INTO patroni_chaos.ledger (writer, seq, sent_us) VALUES (${writer}, $1, 0)`;
      return startClient(run, container, { client, cluster, route, writer, sql });
    },
    listUnanswered: () => container.listUnanswered().map((request) => clientWriteOf(request, name)),
    giveUp: (count, waited) => {
      const lack = container.hello ? `had no ${count} successful writes in a row` : 'flushed no hello';
      onProblem(`${lack} within ${waited}`, [...container.lastLines]);
    },
    explain: (problem, lastLines) => clientError(name, problem, lastLines),
    stop: () => container.stop(),
  };
}
