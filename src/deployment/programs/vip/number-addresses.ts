import { isIP } from 'node:net';
import { LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import { passes, type Answer, type Probe } from '../../../cluster/components/keepalived/check.js';
import { listTracked } from '../keepalived/checks.js';
import { readVipManager } from '../../../cluster/components/vip-manager/config-file.js';
import { isAddress, type VipContext } from './context.js';
import type { ParsedVirtualIp } from './load.js';

/** An address that a program moves. The applications' is the one with the highest rank. */
interface Candidate {
  address: string;
  rank: number;
}

/** What a sound leader answers. */
function answerOfLeader(probe: Probe): Answer {
  if (probe.kind === 'http') return /^\/(replica|a?sync|quorum)/.test(probe.path) ? 'error-primary' : 'ok-primary';
  return probe.kind === 'recovery' || probe.kind === 'leader' ? 'primary' : 'yes';
}

/** `vip1` is the address that HAProxy binds for writes, else the first one that is not meant for replicas. */
export function numberAddresses({ keepalived, vipManager }: ParsedVirtualIp, context: VipContext): void {
  const { hosts, findings, proxy: { binds = [] } = {} } = context;
  const ofKeepalived = keepalived.map((source) =>
    listTracked(source, context).flatMap(({ addresses, checks }) => {
      const rank = checks.length === 0 ? 1 : checks.every((one) => passes(one, answerOfLeader)) ? 2 : 0;
      return addresses.map((address): Candidate => ({ address, rank }));
    }),
  );
  const ofManagers = vipManager.map(({ entries }): Candidate[] => {
    const { ip, key } = readVipManager(entries);
    return ip && isAddress(ip.value) ? [{ address: ip.value, rank: key?.value.includes('/replica') ? 0 : 2 }] : [];
  });
  const byFile = [...ofKeepalived, ...ofManagers];
  const all = byFile.flat();
  const isBound = ({ address }: Candidate): boolean =>
    binds.some(({ host, use }) => use === 'write' && host === (parseHost(address) ?? address));
  // A typo is in fewer files than the address that was meant.
  const countOf = ({ address }: Candidate): number => all.filter((one) => one.address === address).length;
  const ranked = all.toSorted(
    (a, b) => Number(isBound(b)) - Number(isBound(a)) || b.rank - a.rank || countOf(b) - countOf(a),
  );
  // A script may move the address that HAProxy binds.
  const bound = binds.find(({ use, host }) => use === 'write' && isIP(host) !== 0 && host !== LOOPBACK)?.host;
  if (all.length === 0 && keepalived.length > 0) hosts.addVip(bound ?? 'of a provider');
  for (const { address } of ranked) hosts.addVip(address);
  const [first] = ranked;
  const hasRivals =
    byFile.some((some) => some.filter(({ rank }) => rank === first?.rank).length > 1) ||
    (ofKeepalived.flat().length > 0 && vipManager.length > 0);
  if (first && !isBound(first) && hasRivals)
    findings.assume("the applications' virtual IP", 'the first one that follows the leader or HAProxy', {
      kind: 'premise',
    });
}
