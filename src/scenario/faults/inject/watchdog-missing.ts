import type { StackNode } from '../../../cluster/components/cluster.js';
import { WATCHDOG_DEVICE } from '../../../cluster/topology/add-ons/watchdog.js';
import { whileTrue } from '../lapse.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { onceThere } from '../signal-process.js';
import { timed } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';

export const prepareWatchdogMissing: Prepare<'watchdog-missing'> = (nodes, _step, context) =>
  nodes.map((node) => removeDevice(node, context));

function removeDevice(node: StackNode, context: FaultContext): Injection {
  const shell = (script: string): string[] => ['sh', '-ec', script, WATCHDOG_DEVICE];
  const inject = async (): Promise<Proof> => {
    const remove = shell('test -p "${0%/*}/pipe"; rm -f "$0"; test ! -e "$0"');
    const { atMs, uncertaintyMs } = await timed(context.clock, () => execute(context.remoteOf(node.ref), remove));
    return { atMs, uncertaintyMs, text: 'the device is gone' };
  };
  const command = shell('ln -sf pipe "$0"; test -p "$0"');
  return {
    node,
    undo: { undo: 'execute', ref: node.ref, node: node.name, command, proof: 'the device is back' },
    inject,
    lapse: whileTrue(node, context, `[ ! -e ${WATCHDOG_DEVICE} ]`, 'the device was back'),
    again: onceThere(`the watchdog of ${node.name}`, inject, context),
  };
}
