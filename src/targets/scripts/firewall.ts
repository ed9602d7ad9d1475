import { isIP } from 'node:net';
import { NOTHING_TO_HIT } from '../../scenario/faults/optional.js';
import { RULES_REMOVED } from '../../scenario/faults/lapse.js';
import type { FilterParameters } from '../../scenario/faults/packet-filter.js';
import { stamp, type HostAction } from './action.js';
import { failWith } from '../../core/command-failure.js';

/** The traffic of a host to stop. */
export interface Cut extends Pick<FilterParameters, 'direction' | 'action' | 'ports'> {
  addresses: readonly string[];
  /** Never stopped, also where the host is the jump host of another. */
  sshPorts: readonly number[];
  /** Ports of the host that are closed to everyone. */
  closed?: readonly number[];
  /** The cut is from every address, except for connections from these addresses or networks to these ports. */
  allBut?: { addresses: readonly string[]; ports: readonly number[] } | undefined;
  /** The host is alone, so its announcements of a virtual IP are stopped too. */
  isAlone: boolean;
  /** A program of the cluster has a network of its own, to and from which the host forwards. */
  forwards?: boolean;
}

/** One rule in the words of nft and of iptables. `family` is absent where it holds for IPv4 and IPv6. */
interface Rule {
  nft: string;
  iptables: string;
  family?: number;
}

const VRRP = 112;

function rulesOf(cut: Cut, way: 'in' | 'out', isForward: boolean): Rule[] {
  const { addresses, sshPorts, ports = [], closed = [], allBut, action } = cut;
  const byPort = (numbers: readonly number[], ends: readonly string[]): Rule[] =>
    numbers.flatMap((port) => ends.map((end) => ({ nft: `tcp ${end} ${port}`, iptables: `-p tcp --${end} ${port}` })));
  const then = (rules: readonly Rule[], nft: string, iptables: string): Rule[] =>
    rules.map((rule) => ({ ...rule, nft: `${rule.nft} ${nft}`, iptables: `${rule.iptables} -j ${iptables}` }));
  const [end, flag] = way === 'in' ? ['saddr', '-s'] : ['daddr', '-d'];
  const to = (places: readonly string[], kinds: readonly Rule[]): Rule[] =>
    places.flatMap((address) =>
      kinds.map(({ nft, iptables }) => ({
        family: address.includes(':') ? 6 : 4,
        nft: `${address.includes(':') ? 'ip6' : 'ip'} ${end} ${address} ${nft}`,
        iptables: `${flag} ${address} ${iptables}`,
      })),
    );
  const toPeers = (kinds: readonly Rule[]): readonly Rule[] => (allBut ? kinds : to(addresses, kinds));
  // In the forward hook, a published port has already been translated.
  const byFirstPort = (numbers: readonly number[]): Rule[] =>
    numbers.map((port) => ({
      nft: `meta l4proto tcp ct original proto-dst ${port}`,
      iptables: `-p tcp -m conntrack --ctorigdstport ${port}`,
    }));
  const published = byFirstPort(closed).map(({ nft, iptables }) => ({
    nft: `${nft} ct status dnat`,
    iptables: `${iptables} --ctstate DNAT`,
  }));
  const chosen = isForward ? byFirstPort(ports) : byPort(ports, ['sport', 'dport']);
  const tcp = { nft: 'meta l4proto tcp', iptables: '-p tcp' };
  const spared = [
    way === 'in' ? { nft: 'iif lo', iptables: '-i lo' } : { nft: 'oif lo', iptables: '-o lo' },
    ...byPort(sshPorts, ['sport', 'dport']),
    ...(allBut ? to(allBut.addresses, byPort(allBut.ports, [way === 'in' ? 'dport' : 'sport'])) : []),
    // Without neighbour discovery, SSH over IPv6 from a peer would end as well.
    { family: 6, nft: 'meta l4proto 58', iptables: '-p 58' },
    ...(action === 'reset' ? [{ nft: 'tcp flags & rst == rst', iptables: '-p tcp --tcp-flags RST RST' }] : []),
  ];
  const refused = action === 'reset' ? toPeers(ports.length > 0 ? chosen : [tcp]) : [];
  const dropped = [
    ...toPeers(ports.length > 0 ? chosen : [{ nft: '', iptables: '' }]),
    ...(isForward ? published : byPort(closed, [way === 'in' ? 'dport' : 'sport'])),
    ...(cut.isAlone && ports.length === 0 ? [{ nft: `meta l4proto ${VRRP}`, iptables: `-p ${VRRP}` }] : []),
  ];
  return [
    ...then(spared, 'return', 'RETURN'),
    ...then(refused, 'counter reject with tcp reset', 'REJECT --reject-with tcp-reset'),
    ...then(dropped, 'counter drop', 'DROP'),
  ];
}

/**
 * Rules in a table of our own, or with iptables alone in chains of our own. They can only stop packets, so the user's
 * rules stay in force and untouched. `insert` defines `stopped`, which prints how many packets were hit.
 */
export function firewall(cut: Cut, tag: string): Record<'insert' | 'undo' | 'left' | 'lapse', string> {
  const ways = (['in', 'out'] as const).filter((way) => cut.direction === 'both' || cut.direction === way);
  const table = `inet patroni_chaos_${tag}`;
  const chains = ways.map((way) => ({
    hook: `${way}put`,
    name: `chaos_${tag}_${way}`,
    rules: rulesOf(cut, way, false),
  }));
  if (cut.forwards)
    chains.push({ hook: 'forward', name: `chaos_${tag}_fwd`, rules: ways.flatMap((way) => rulesOf(cut, way, true)) });
  // The host's own packets would prove nothing of an enclosed program.
  const isProvenByForward = cut.forwards && cut.isAlone && !cut.ports?.length;
  const counted = isProvenByForward
    ? { nft: `chain ${table} forward`, iptables: `.*-A chaos_${tag}_fwd ` }
    : { nft: `table ${table}`, iptables: '' };
  const nft = chains.map(
    ({ hook, rules }) =>
      `chain ${hook} { type filter hook ${hook} priority -10;\n${rules.map((rule) => `  ${rule.nft}\n`).join('')}}`,
  );
  const families = [...cut.addresses, ...(cut.allBut?.addresses ?? [])].some((address) => isIP(address) === 6)
    ? [4, 6]
    : [4];
  const programOf = (family: number): string => (family === 6 ? 'ip6tables' : 'iptables');
  const ofFamily = (rules: readonly Rule[], family: number): Rule[] =>
    rules.filter((rule) => (rule.family ?? family) === family);
  const restore = families.map((family) => {
    const lines = chains.flatMap(({ hook, name, rules }) => [
      `:${name} -`,
      ...ofFamily(rules, family).map((rule) => `-A ${name} ${rule.iptables}`),
      `-I ${hook.toUpperCase()} -j ${name}`,
    ]);
    return `${programOf(family)}-restore --noflush <<'RULES'\n*filter\n${lines.join('\n')}\nCOMMIT\nRULES`;
  });
  const saved = `{ ${families.map((family) => `${programOf(family)}-save -c; `).join('')}} | grep chaos_${tag}_`;
  const remove = families.flatMap((family) =>
    chains.map(({ hook, name }) =>
      [`-D ${hook.toUpperCase()} -j`, '-F', '-X']
        .map((how) => `${programOf(family)} -w ${how} ${name} || true`)
        .join('; '),
    ),
  );
  const either = (withNft: string, without: string): string =>
    `if command -v nft >/dev/null; then\n${withNft}\nelif command -v iptables-restore >/dev/null; then\n${without}\nfi`;
  const sum = (lines: string): string => `stopped() { echo $(($(${lines} | tr '\\n' +)0)); }`;
  const left = either(
    `if nft list table ${table} >/dev/null 2>&1; then echo "the table ${table} of nft"; fi`,
    `if ${saved} >/dev/null; then echo "the chains chaos_${tag}_* of iptables"; fi`,
  );
  // A flush may empty the table or the chains, and leave them.
  const atLeast = (found: string, count: number): string => `[ "$(${found})" -ge ${count} ] || echo "${RULES_REMOVED}"`;
  const counters = chains.flatMap(({ rules }) => rules).filter((rule) => rule.nft.includes('counter'));
  const listed = families.flatMap((family) => chains.flatMap(({ rules }) => ['jump', ...ofFamily(rules, family)]));
  return {
    lapse: either(
      atLeast(`nft list table ${table} 2>/dev/null | grep -c counter`, counters.length),
      atLeast(`${saved} | grep -c -- '-A '`, listed.length),
    ),
    insert: `command -v nft >/dev/null || command -v iptables-restore >/dev/null || ${failWith('it has neither nft nor iptables')}
${either(
  `nft -f /dev/stdin <<'RULES'\ntable ${table} {\n${nft.join('\n')}\n}\nRULES\n${sum(`nft list ${counted.nft} | sed -n 's/.*counter packets \\([0-9]*\\).*/\\1/p'`)}`,
  `${restore.join('\n')}\n${sum(`${saved} | sed -n 's/^.\\([0-9]*\\):${counted.iptables}.*-j \\(DROP\\|REJECT\\).*/\\1/p'`)}`,
)}`,
    undo: `${either(`nft delete table ${table} 2>/dev/null || true`, `{ ${remove.join('; ')}; } 2>/dev/null`)}\n[ -z "$(${left})" ]`,
    left,
  };
}

/** Cuts a host off, runs the script `then`, and proves the cut by a packet that was stopped within `seconds`. */
export function cutOff(cut: Cut, tag: string, seconds = 10, then = ''): HostAction {
  const { insert, ...restoring } = firewall(cut, tag);
  const inject = `${stamp('before')}
${insert}
${stamp('after')}${then && `\n${then}`}
for round in $(seq ${seconds * 10}); do [ "$(stopped)" = 0 ] || break; sleep 0.1; done
[ "$(stopped)" != 0 ] || ${failWith(`${NOTHING_TO_HIT} packet that the rules have stopped in ${seconds} s`)}
echo "proof $(stopped) packets stopped by the rules"`;
  return { inject, ...restoring, isWholeHost: true };
}
