import type { StackNode } from '../../../cluster/components/cluster.js';
import { Duration } from '../../../core/duration.js';
import { whileTrue } from '../lapse.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { momentBetweenStamps } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';

const SCRIPTS = '/opt/patroni/add-ons/clock';

export const prepareClockJump: Prepare<'clock-jump'> = (nodes, { by }, context) =>
  nodes.map((node) => moveClock(node, by, context));

/** The proof is the node's own now(). The offset is in a file, so it outlasts a restart. */
function moveClock(node: StackNode, by: Duration, context: FaultContext): Injection {
  const seconds = `${by.ms > 0 ? '+' : ''}${by.ms / 1000}`;
  const inject = async (): Promise<Proof> => {
    const command = [`${SCRIPTS}/set`, seconds];
    const output = await execute(context.remoteOf(node.ref), command);
    const offset = `${by.text.replace(/[+-]/, '')} ${by.ms > 0 ? 'ahead' : 'behind'}`;
    return {
      ...(await momentBetweenStamps(output, node, context)),
      text: `${/^shown (.*)/m.exec(output)?.[1]}, ${offset}`,
    };
  };
  const proof = 'its clock is right, and Patroni was restarted';
  return {
    node,
    undo: { undo: 'execute', ref: node.ref, node: node.name, command: [`${SCRIPTS}/reset`], proof },
    inject,
    again: inject,
    lapse: whileTrue(node, context, `grep -qxF -- ${seconds} /etc/faketimerc`, 'its clock was set again'),
  };
}
