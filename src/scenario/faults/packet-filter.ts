import { NotPossibleError } from '../../core/errors.js';
import { addressFromEnd } from '../../core/ipv4.js';
import { movingAddresses } from '../../cluster/components/vip/holders.js';
import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import { runScript } from '../../infra/remote/remotes.js';
import { RESERVED_PORTS } from '../../infra/remote/kube/relay.js';
import type { FaultContext, Injection, Proof } from './fault.js';
import { EVERYONE } from './target-schema.js';
import { whileRulesStand } from './lapse.js';
import { NOTHING_TO_HIT } from './optional.js';
import { momentBetweenStamps, printedNumber } from './timing.js';

export interface FilterParameters {
  direction: 'both' | 'in' | 'out';
  action: 'drop' | 'reset';
  /** Only TCP to or from these ports; empty: all traffic. */
  ports?: readonly number[];
  /** Addresses that stay reachable: the other programs of the node's host. */
  spared?: readonly string[];
  /** Addresses of the node itself that are silent for everyone, the harness too. */
  silenced?: readonly string[];
  /** Ports of the node that are cut off from the clients on this machine too. */
  clientPorts?: readonly number[];
  /** Percentage of packets to drop; all if absent. */
  percent?: number;
  /** Limit in each direction. Packets beyond it are dropped. */
  kilobytesPerSecond?: number;
}

/** Offloading passes packets of up to 64 kB to the filter. With a smaller allowance they would never get through. */
const LEAST_BURST_KB = 96;
/** Below the payload of an Ethernet frame. */
const DATAGRAM_BYTES = 1400;
/** For this long only the cluster's own traffic may prove the rules. */
const OWN_TRAFFIC_S = 3;
/** A burst beyond a higher rate would flood every member. One datagram then shows that packets reach the limit. */
const MOST_EXCEEDED_KB = 1000;
/** At the least loss of 1 %, all of them pass with a chance below 1e-13. */
const LOSS_DATAGRAMS = 3000;

/**
 * Stops packets between a node and its peers by rules in the node's network namespace, inserted by a helper container.
 * The bridge's gateway stays reachable. Published ports arrive from there, so the harness still sees the node. Only
 * `clientPorts` are closed to it. Loopback traffic is spared, since a node also talks to itself by its own address.
 * All rules are inserted in one transaction. Each carries a tag, by which exactly these rules are deleted again.
 */
export function filterPackets(
  node: StackNode,
  peers: readonly StackNode[] | typeof EVERYONE,
  parameters: FilterParameters,
  context: FaultContext,
): Injection {
  requireIpv4Only(context);
  const { cluster } = context;
  const tag = context.newTag();
  /** What the rules in the node were made for. */
  const set = { addresses: [] as string[], count: 0 };
  const currentRules = async (): Promise<string[]> => {
    set.addresses = peers === EVERYONE ? [cluster.network.subnet] : await currentAddresses(peers, context);
    const rules = [
      ...rulesFor(set.addresses, peers === EVERYONE ? cluster.network.gateway : null, parameters, tag),
      ...multicastRules(node, peers, { parameters, tag }, cluster),
    ];
    set.count = rules.length;
    return rules;
  };
  const movedPeer = async (): Promise<string | null> => {
    for (const { name, ref } of peers === EVERYONE ? [] : peers) {
      const { ip } = await context.remoteOf(ref).state();
      if (ip !== undefined && !set.addresses.includes(ip)) return `${name} came back at another address, ${ip}`;
    }
    return null;
  };
  // No stopped packet is required here: the rules were proven before, and a node just started may send nothing yet.
  const replace = async (why: string): Promise<Proof> => {
    const rules = await currentRules();
    const output = await runScript(context, node, 'network', replaceScript(rules, tag));
    return {
      ...(await momentBetweenStamps(output, node, context)),
      text: `${rules.length} rules inserted again after ${why}`,
    };
  };
  const rulesLapse = whileRulesStand(node, context, tag, () => set.count);
  const isDown = async (): Promise<boolean> => (await context.remoteOf(node.ref).state()).is === 'down';
  return {
    node,
    undo: { undo: 'delete-rules', ref: node.ref, node: node.name, tag },
    inject: async () => {
      const rules = await currentRules();
      const everyone = cluster.nodes.map(({ ip }) => ip).filter((ip) => ![node.ip, ''].includes(ip));
      const addresses = peers === EVERYONE ? everyone : set.addresses;
      const script = insertScript(rules, tag, inciteScript(parameters, cluster.network.subnet, addresses));
      const output = await runScript(context, node, 'network', script);
      const silentS = printedNumber(output, 'silent');
      if (silentS > 0) throw new Error(`${NOTHING_TO_HIT} packet that the rules have stopped in ${silentS} s`);
      const isSilent = parameters.action === 'drop' && (parameters.clientPorts ?? []).length > 0;
      const moment = await momentBetweenStamps(output, node, context);
      return { ...moment, text: describeProof(output), ...(isSilent && { isSilent }) };
    },
    again: () => replace('its start'),
    followPeers: async () => {
      const moved = await movedPeer();
      return moved === null || (await isDown()) ? null : replace(moved);
    },
    lapse: async () => ((await isDown()) ? null : ((await movedPeer()) ?? rulesLapse())),
  };
}

function describeProof(output: string): string {
  if (/^passed /m.test(output))
    return `${printedNumber(output, 'passed')} packets went through the limit: the traffic stays below the rate`;
  const whose = /^burst$/m.test(output)
    ? ', of a burst of our own: the traffic of the cluster was too light'
    : /^attempt$/m.test(output)
      ? ', of connections of our own: the cluster opened none there'
      : '';
  return `${printedNumber(output, 'stopped')} packets stopped by the rules${whose}`;
}

/** Any port does where all are cut off. */
const DISCARD_PORT = 9;

/** VRRP sends to a group of this range. */
const MULTICAST = '224.0.0.0/4';

/**
 * What a node sends to a group reaches all of it. It is stopped at the sender, where everyone is cut off, or all others
 * that move an address with this node.
 */
export function multicastRules(
  node: StackNode,
  peers: readonly StackNode[] | typeof EVERYONE,
  { parameters, tag }: { parameters: FilterParameters; tag: string },
  cluster: Pick<Cluster, 'topology' | 'nodes' | 'network'>,
): string[] {
  const { direction, ports = [], kilobytesPerSecond } = parameters;
  if (direction === 'in' || ports.length > 0 || kilobytesPerSecond !== undefined) return [];
  const groups = movingAddresses(cluster).filter(({ nodes }) => nodes.includes(node));
  const isCutOff = (other: StackNode) => peers === EVERYONE || peers.includes(other);
  const isAlone = groups.some(({ nodes }) => nodes.every((other) => other === node || isCutOff(other)));
  if (!isAlone) return [];
  return rulesFor([MULTICAST], null, { ...parameters, direction: 'out', action: 'drop' }, tag);
}

/**
 * The rules are for one network and for IPv4 only: members with another one, or with IPv6, would bypass them.
 * @throws NotPossibleError
 */
export function requireIpv4Only({ cluster: { network } }: FaultContext): void {
  if (network.others && network.others.length > 0) {
    const others = network.others.join(', ');
    throw new NotPossibleError(`packet filter rules are not possible here: the members also share ${others}`);
  }
  if (!network.hasIpv6) return;
  throw new NotPossibleError(
    `packet filter rules are not possible here: the network ${network.name} has IPv6, and they only stop IPv4; ` +
      'set enable_ipv6: false in the compose file, and no IPv6 default in the engine',
  );
}

/**
 * Looks the addresses up, since a restarted container may have a new one. One that is down has none, and comes back
 * with its own.
 */
async function currentAddresses(peers: readonly StackNode[], { remoteOf }: FaultContext): Promise<string[]> {
  const addresses = await Promise.all(peers.map(async ({ ref, ip }) => (await remoteOf(ref).state()).ip ?? ip));
  return addresses.filter((address) => address !== '');
}

/** Rules in the order of their insertion at the top. The kernel checks the last one first. */
export function rulesFor(
  addresses: readonly string[],
  gateway: string | null,
  parameters: FilterParameters,
  tag: string,
): string[] {
  const chains = [
    ...(parameters.direction === 'out' ? [] : [{ chain: 'INPUT', match: '-s', device: '! -i lo' }]),
    ...(parameters.direction === 'in' ? [] : [{ chain: 'OUTPUT', match: '-d', device: '! -o lo' }]),
  ];
  const { ports = [], spared = [], silenced = [], clientPorts = [], percent, kilobytesPerSecond } = parameters;
  const comment = `-m comment --comment ${tag}`;
  const tcp = ports.length > 0 ? `-p tcp -m multiport --ports ${ports.join(',')} ` : '';
  const share = percent === undefined ? '' : `-m statistic --mode random --probability ${percent / 100} `;
  const burst = burstOf(kilobytesPerSecond ?? 0);
  const limit = `-m hashlimit --hashlimit-above ${kilobytesPerSecond}kb/s --hashlimit-burst ${burst}kb`;
  const beyond = (chain: string) =>
    kilobytesPerSecond === undefined ? '' : `${limit} --hashlimit-name ${tag.slice(-8)}${chain} `;
  return chains.flatMap(({ chain, match, device }) => [
    ...addresses.flatMap((address) => {
      const insert = (what: string) => `-I ${chain} 1 ${match} ${address} ${device} ${what}`;
      const drop = insert(`${tcp}${share}${beyond(chain)}${comment} -j DROP`);
      // A rule without a verdict counts what a policer has let pass.
      if (kilobytesPerSecond !== undefined) return [insert(`${tcp}${comment}`), drop];
      // Only TCP can be reset; other protocols are dropped.
      return parameters.action === 'drop'
        ? [drop]
        : [drop, insert(`${tcp === '' ? '-p tcp ' : tcp}${comment} -j REJECT --reject-with tcp-reset`)];
    }),
    ...[...spared, ...(gateway === null ? [] : [gateway])].map(
      (one) => `-I ${chain} 1 ${match} ${one} ${comment} -j ACCEPT`,
    ),
    ...clientPorts.map((port) => {
      const [own, other] = chain === 'INPUT' ? ['--dport', '--sport'] : ['--sport', '--dport'];
      const verdict = parameters.action === 'drop' ? 'DROP' : 'REJECT --reject-with tcp-reset';
      const ofClients = `-p tcp ${own} ${port} ! ${other} ${RESERVED_PORTS.join(':')}`;
      return `-I ${chain} 1 ${match} ${gateway} ${ofClients} ${comment} -j ${verdict}`;
    }),
    ...silenced.map((own) => `-I ${chain} 1 ${match === '-s' ? '-d' : '-s'} ${own} ${device} ${comment} -j DROP`),
  ]);
}

/**
 * iptables requires an allowance of at least one second of the rate. It rounds the allowance up to whole seconds, and
 * large rates by up to 1.6 %.
 */
function burstOf(kilobytesPerSecond: number): number {
  const second = kilobytesPerSecond <= 1000 ? kilobytesPerSecond : Math.ceil(1.02 * kilobytesPerSecond);
  return Math.max(LEAST_BURST_KB, second);
}

/** The time limit for the proof. */
const PROOF_S = 8;

/** Inserts the rules and prints the time before and after. */
export function insertRules(rules: readonly string[]): string {
  return `
echo "before $EPOCHREALTIME"
iptables-restore --noflush <<'RULES'
*filter
${rules.join('\n')}
COMMIT
RULES
echo "after $EPOCHREALTIME"`;
}

/**
 * Sends more than a policer lets pass, or enough for a share of it to be lost, so that the rules can be proven on a
 * cluster with little traffic. Sent to the broadcast address, since nothing replies to that. Empty for a partition.
 */
export function burstScript({ kilobytesPerSecond: rate, percent }: FilterParameters, subnet: string): string {
  if (rate === undefined && percent === undefined) return '';
  const beyondRate = (kilobytes: number): number =>
    kilobytes > MOST_EXCEEDED_KB ? 1 : Math.ceil((3 * 1024 * burstOf(kilobytes)) / DATAGRAM_BYTES);
  const datagrams = rate === undefined ? LOSS_DATAGRAMS : beyondRate(rate);
  // The kernel reports a packet stopped by a rule to its sender. Sending ends there.
  const send = [
    'socket(S, PF_INET, SOCK_DGRAM, 17); setsockopt(S, SOL_SOCKET, SO_BROADCAST, 1);',
    `$to = sockaddr_in(9, inet_aton("${broadcastOf(subnet)}"));`,
    `for (1 .. ${datagrams}) { send(S, "x" x ${DATAGRAM_BYTES}, 0, $to) or last }`,
  ].join(' ');
  return `echo burst; perl -MSocket -e '${send}'`;
}

/**
 * Tries to connect to peers that this node seldom talks to, so that rules against these can be proven: another replica,
 * or the REST API of any member, which Patroni asks only in an election and in failsafe mode. Rules for
 * incoming packets stop the answer.
 */
export function attemptScript({ ports = [] }: FilterParameters, addresses: readonly string[]): string {
  if (addresses.length === 0) return '';
  const attempts = addresses.flatMap((address) =>
    (ports.length === 0 ? [DISCARD_PORT] : ports).map(
      (port) => `timeout 0.1 bash -c ': < /dev/tcp/${address}/${port}' 2> /dev/null || true`,
    ),
  );
  return `echo attempt; ${attempts.join('; ')}`;
}

/** What proves the rules where the cluster's own traffic does not. */
function inciteScript(parameters: FilterParameters, subnet: string, addresses: readonly string[]): string {
  return burstScript(parameters, subnet) || attemptScript(parameters, addresses);
}

/** The broadcast address of a subnet: 172.20.255.255 for 172.20.0.0/16. */
export function broadcastOf(subnet: string): string {
  return addressFromEnd(subnet, 0);
}

/**
 * Inserts the rules and waits until one of them has stopped a packet. If none has in time, each round runs `incite`. For a
 * policer that nothing exceeds even then, it is enough that packets went through it.
 */
function insertScript(rules: readonly string[], tag: string, incite: string): string {
  return `
${insertRules(rules)}
since=\${EPOCHREALTIME//[!0-9]/} incited=
packets() { iptables -nvxL | awk "/${tag}/ && $1"' { sum += $1 } END { print sum + 0 }'; }
while true; do
  waited=$(( (\${EPOCHREALTIME//[!0-9]/} - since) / 1000000 ))
  if [ "$waited" -ge ${OWN_TRAFFIC_S} ]; then incited=yes; ${incite || ':'}; fi
  stopped=$(packets '$3 ~ /^(DROP|REJECT)$/')
  if [ "$stopped" -gt 0 ]; then echo "stopped $stopped"; exit 0; fi
  if [ -n "$incited" ]; then
    passed=$(packets '$3 !~ /^(DROP|REJECT|ACCEPT)$/')
    if [ "$passed" -gt 0 ]; then echo "passed $passed"; exit 0; fi
  fi
  if [ "$waited" -ge ${PROOF_S} ]; then echo "silent ${PROOF_S}"; exit 0; fi
  sleep 0.05
done`;
}

/** Replaces any remaining rules in one transaction, so that no packet slips through, and proves that all are in place. */
function replaceScript(rules: readonly string[], tag: string): string {
  return `
deletions=$(iptables-save -t filter | grep -- ${tag} | sed 's/^-A/-D/' || true)
echo "before $EPOCHREALTIME"
iptables-restore --noflush <<RULES
*filter
$deletions
${rules.join('\n')}
COMMIT
RULES
echo "after $EPOCHREALTIME"
[ "$(iptables-save | grep -c -- ${tag})" -eq ${rules.length} ]`;
}
