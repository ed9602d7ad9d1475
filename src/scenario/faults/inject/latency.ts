import { describeRemoval } from '../../../core/removal.js';
import { timeout } from '../../../core/timeouts.js';
import { waitFor } from '../../../core/wait.js';
import { demultiplex } from '../../../infra/docker/container-log.js';
import { PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from '../../../infra/docker/labels.js';
import { isRemoved } from '../../../infra/docker/removed.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { whileRulesStand } from '../lapse.js';
import type { Duration } from '../../../core/duration.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { requireIpv4Only } from '../packet-filter.js';
import { momentBetweenStamps } from '../timing.js';
import { deleteRulesScript } from '../undo/delete-rules.js';
import { removeByName } from '../undo/remove-container.js';
import { runScript } from '../../../infra/remote/remotes.js';
import { injectionsOn } from '../whole-host.js';
import { containerOf, requireDocker } from '../../../infra/remote/docker.js';

/** The port of the proxy in the target. The stack does not use it. */
const PORT = 15_999;
/** The mark of the proxy's own connections, which must not be redirected to it. */
const MARK = 15_999;
/** The proxy's own connections use the ports after PORT up to this one, below those of the kernel (32768 and above). */
const LAST_PORT = 31_999;

/** The rules of `redirectScript` that stay. */
const REDIRECTS = 4;

/** The delay in one direction. */
interface Delay {
  delay: Duration;
  jitter: Duration;
}

export const prepareLatency: Prepare<'latency'> = (nodes, step, context) =>
  injectionsOn(nodes, step, context.cluster, (node) => delayTcp(node, step, context));

/**
 * Delays TCP between a node and the other members. Packet filter rules in the node's network namespace redirect
 * connections to a userspace proxy (compose/images/tools/delay).
 * netem is not used: many kernels lack it. On the only interface of a container it would delay the observer too, and
 * the filter to avoid that needs even rarer modules. The cost: existing connections are reset once, and PostgreSQL sees
 * its own address as that of its clients.
 */
function delayTcp(node: StackNode, parameters: Delay, context: FaultContext): Injection {
  requireIpv4Only(context);
  const { docker } = containerOf(context, node);
  const tag = context.newTag();
  const inject = () => redirectToProxy(node, parameters, tag, context);
  const rulesLapse = whileRulesStand(node, context, tag, () => REDIRECTS);
  return {
    node,
    undo: { undo: 'stop-delay', ref: node.ref, node: node.name, tag },
    inject,
    lapse: async () =>
      (await isRemoved(docker.getContainer(tag))) ? describeRemoval(`its proxy (${tag})`) : rulesLapse(),
    again: async () => {
      await runScript(context, node, 'network', deleteRulesScript(tag));
      await removeByName(docker, tag);
      return inject();
    },
  };
}

/** Starts the proxy, redirects the node's connections to it, and waits until it has carried one. */
async function redirectToProxy(
  node: StackNode,
  { delay, jitter }: Delay,
  tag: string,
  context: FaultContext,
): Promise<Proof> {
  const { cluster } = context;
  const { docker, containerId } = containerOf(context, node);
  const proxy = await docker.createContainer({
    name: tag,
    Image: requireDocker(cluster.toolsImage),
    Entrypoint: ['/opt/tools/delay', ...[PORT, delay.ms, jitter.ms, MARK, LAST_PORT].map(String)],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: cluster.runId, [ROLE_LABEL]: 'helper' },
    HostConfig: { NetworkMode: `container:${containerId}`, CapAdd: ['NET_ADMIN', 'NET_RAW'] },
  });
  await proxy.start();
  const said = async (word: string) => {
    const look = async () => {
      const log = demultiplex(await proxy.logs({ stdout: true, stderr: true }));
      return log.includes(word) ? { done: true as const, value: word } : { done: false as const, saw: log.trim() };
    };
    const what = `the proxy in ${node.name} (${word})`;
    await waitFor(look, { what, timeoutMs: timeout('faultEffective') / 3, intervalMs: 50, signal: context.signal });
  };
  await said('listening');
  const { subnet, gateway } = cluster.network;
  const script = redirectScript(subnet, gateway, tag);
  const output = await runScript(context, node, 'network', script);
  await said('carried');
  const added = jitter.ms > 0 ? ` + 0 … ${jitter.text}` : '';
  const text = `connections of ${node.name} pass by a proxy that takes ${delay.text}${added} each way`;
  return { ...(await momentBetweenStamps(output, node, context)), text };
}

/**
 * Redirects new connections to the proxy, and resets established ones so that they are opened again. For 0.5 s arriving
 * packets are answered by a reset. That ends the connection at the other end, even if it only acknowledges. For another
 * 0.5 s the node's own packets are answered, which ends it at this end. If only the walsender is reset, a replica keeps
 * listening for 10 s.
 */
function redirectScript(subnet: string, gateway: string, tag: string): string {
  const comment = `-m comment --comment ${tag}`;
  const others = (match: '-s' | '-d') => `-p tcp ${match} ${subnet} -m mark ! --mark ${MARK}`;
  const reset = `${comment} -j REJECT --reject-with tcp-reset`;
  const proxy = `${PORT}:${LAST_PORT}`;
  return `
cat > /tmp/redirects <<'RULES'
*nat
-I PREROUTING 1 ${others('-s')} ! -i lo ${comment} -j REDIRECT --to-ports ${PORT}
-I PREROUTING 1 -s ${gateway} ${comment} -j ACCEPT
-I OUTPUT 1 ${others('-d')} ! -o lo ${comment} -j REDIRECT --to-ports ${PORT}
-I OUTPUT 1 -d ${gateway} ${comment} -j ACCEPT
COMMIT
RULES
cat > /tmp/arriving <<'RULES'
*filter
-I INPUT 1 ${others('-s')} ! -i lo ! --dport ${proxy} ${reset}
-I INPUT 1 -s ${gateway} ${comment} -j ACCEPT
COMMIT
RULES
cat > /tmp/sent <<'RULES'
*filter
-I OUTPUT 1 ${others('-d')} ! -o lo ! --sport ${proxy} ${reset}
-I OUTPUT 1 -d ${gateway} ${comment} -j ACCEPT
COMMIT
RULES
insert() { iptables-restore --noflush < /tmp/$1; }
delete() { sed 's/-I \\([A-Z]*\\) 1/-D \\1/' /tmp/$1 | iptables-restore --noflush; }
echo "before $EPOCHREALTIME"
insert redirects
insert arriving
echo "after $EPOCHREALTIME"
sleep 0.5
delete arriving
insert sent
sleep 0.5
delete sent`;
}
