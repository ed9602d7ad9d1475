import type { StackNode } from '../../cluster/components/cluster.js';
import { movingAddresses } from '../../cluster/components/vip/holders.js';
import { execute } from '../../infra/docker/exec.js';
import { withHelper } from '../../infra/docker/helper-container.js';
import { switchedOff } from '../../infra/docker/switched-off.js';
import { containerOf, requireDocker } from '../../infra/remote/docker.js';
import type { FaultContext, Injection, Proof } from './fault.js';
import { whileNotUp } from './lapse.js';
import { insertRules, rulesFor } from './packet-filter.js';
import { momentBetweenStamps } from './timing.js';

/** The second pass is for processes that were forked during the first. The helper has a mount namespace of its own. */
const KILL_OTHERS = `for pass in 1 2; do pkill -KILL --ns 1 --nslist mnt || [ $? = 1 ]; done
for round in $(seq 200); do if grep -q '^State:.T' /proc/1/status; then exit 0; fi; sleep 0.01; done
grep '^State' /proc/1/status >&2; exit 1`;

/**
 * The death of a host of a test cluster: no packet leaves it until the heal. If its container ended, the kernel would
 * close its sockets, and the engine would refuse its published ports and forget its name. So all packets are dropped,
 * the first process is stopped for good, and the others are killed. The heal ends the container, and starts it again.
 */
export function switchOff(node: StackNode, context: FaultContext): Injection {
  const { cluster } = context;
  const { docker, containerId, container } = containerOf(context, node);
  const tag = context.newTag();
  const image = requireDocker(cluster.toolsImage);
  const helper = { image, runId: cluster.runId, containerId, network: true, processes: true };
  const silence = insertRules(rulesFor(['0.0.0.0/0'], null, { direction: 'both', action: 'drop' }, tag));
  const inject = async (run: (script: string) => Promise<string>): Promise<Proof> => {
    const output = await run(silence);
    switchedOff.set(containerId, (await container.inspect()).State.StartedAt);
    await container.kill({ signal: 'SIGSTOP' });
    await run(KILL_OTHERS);
    // No rule stops ARP, by which the node would go on answering for a virtual IP.
    if (movingAddresses(cluster).some(({ nodes }) => nodes.includes(node)))
      await execute(docker, containerId, ['sh', '-c', removeOtherAddresses(node.ip)], { isPublic: true });
    const text = 'its processes are killed, and it sends no packet';
    return { ...(await momentBetweenStamps(output, node, context)), text, isSilent: true, startsHold: true };
  };
  return {
    node,
    undo: { undo: 'start-container', ref: node.ref, node: node.name, silenceTag: tag },
    lapse: whileNotUp(node, context, 'started'),
    inject: () => withHelper(docker, helper, inject),
  };
}

/** A script for a node that removes every address but this one. */
export function removeOtherAddresses(ip: string): string {
  return `${listOtherAddresses(ip)} | while read -r x device x address x; do ip address del "$address" dev "$device"; done`;
}

export function listOtherAddresses(ip: string): string {
  return `ip -4 -o address show scope global | grep -vF ' ${ip}/'`;
}
