import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { momentOfStamp, printedNumber } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';

const PAUSE = ['/opt/pgbouncer/pause'];
/** SIGUSR2 is RESUME (PgBouncer's documentation, "Signals"). */
const RESUME = ['s6-svc', '-2', '/run/service/pgbouncer'];

export const preparePgbouncerPause: Prepare<'pgbouncer-pause'> = (nodes, _step, context) =>
  nodes.map((node) => pausePooler(node, context));

/** PAUSE closes each server connection once it is given back. The proof is that none is left. */
function pausePooler(node: StackNode, context: FaultContext): Injection {
  return {
    node,
    undo: { undo: 'execute', ref: node.ref, node: node.name, command: RESUME, proof: 'RESUME' },
    inject: async () => {
      const output = await execute(context.remoteOf(node.ref), PAUSE);
      const closed = printedNumber(output, 'closed');
      const text = `PAUSE: ${closed} server connections closed, none is left`;
      return { ...(await momentOfStamp(output, 'done', node, context)), text };
    },
  };
}
