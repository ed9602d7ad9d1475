import { formatList } from '../../../core/words.js';
import { listChangedParameters } from '../../measure/cluster/changed-parameters.js';
import { findSyncKey } from '../../measure/cluster/sync-key.js';
import { listLogged } from '../../measure/logs/quotes.js';
import type { Facts } from '../../measure/events/facts.js';
import { grouped } from '../../../core/grouped.js';
import { isHealable, type Injection } from '../../measure/events/injections.js';
import type { Holdup } from '../../measure/failover/holdups.js';
import type { LinkInRun } from './describe-link.js';
import { HANG_MS } from './links.js';

/** A longer proof of a fault is left to the report. */
const LONGEST_PROOF = 60;

/** The scenario's faults that were in force on the nodes of these links while they were broken. */
export function describeFaults(links: readonly LinkInRun[]): string[] {
  const faults = new Set(links.flatMap(listFaultsInForce));
  // The name of a fault does not say what it did to a PostgreSQL that went on running.
  const showsProof = faults.size === 1 && links.some(({ link }) => link === 'postgresql');
  const clauses = [...grouped([...faults], ({ fault, operation }) => operation ?? fault)].map(([name, same], index) => {
    const nodes = formatList([...new Set(same.map(({ node }) => node))].sort());
    const proof = same[0]?.effective?.proof ?? '';
    const detail = showsProof && proof !== '' && proof.length <= LONGEST_PROOF ? `: ${proof}` : '';
    return `\`${name}\` ${index === 0 ? 'was in force ' : ''}on ${nodes}${detail}`;
  });
  return clauses.length > 0 ? [`The fault ${clauses.join(', and ')}.`] : [];
}

function listFaultsInForce(link: LinkInRun): Injection[] {
  const { analysis, atMs = 0 } = link;
  const nodes = listNodes(link);
  return analysis.injections.filter(
    (one) => isHealable(one) && nodes.includes(one.node) && one.beganMs <= atMs && atMs < (one.healing?.t ?? Infinity),
  );
}

/** The nodes on which a link depends. Any member may take a free key, and a commit or a shutdown waits for standbys. */
function listNodes(link: LinkInRun): readonly string[] {
  const { kind, leader, others = [], analysis } = link;
  const standbys = listAwaitedStandbys(link);
  if (standbys.length > 0) return [leader, ...standbys];
  const needsAll = kind === 'key-free' || kind === 'commits-hang' || kind === 'shutting-down';
  return needsAll ? analysis.facts.patroniNodes : [leader, ...others];
}

function listAwaitedStandbys({ kind, atMs = 0, analysis: { facts } }: LinkInRun): readonly string[] {
  return kind === 'commits-hang' ? (findSyncKey(facts, atMs)?.standbys ?? []) : [];
}

/** The standbys whose answer a commit needed, while commits hung. */
export function describeStandbys(link: LinkInRun): string[] {
  const { atMs = 0, analysis } = link;
  const standbys = listAwaitedStandbys(link);
  if (standbys.length === 0) return [];
  const isChanged = listChangedParameters(analysis).includes('synchronous_commit');
  const level = isChanged ? undefined : analysis.facts.config?.free?.['postgresql.synchronous_commit'];
  const setting = level === undefined ? '' : ` (\`synchronous_commit: ${level}\`)`;
  const names = standbys.map((node) =>
    hasStoppedReplay(analysis.facts, node, atMs) ? `${node}, which had stopped replaying WAL` : node,
  );
  return [`Its synchronous ${standbys.length > 1 ? 'standbys were' : 'standby was'} ${formatList(names)}${setting}.`];
}

function hasStoppedReplay({ probesByNode }: Facts, node: string, ms: number): boolean {
  const probes = probesByNode.get(node)?.filter(({ t }) => t > ms - 2 * HANG_MS && t <= ms) ?? [];
  const position = probes[0]?.lsn;
  return probes.length > 1 && probes.every(({ lsn, receivedLsn }) => lsn === position && (receivedLsn ?? lsn) !== lsn);
}

/** Patroni's own words for why the replicas left a free key alone, once for each reason. */
export function quoteHoldups({ kind, leader, analysis: { facts, holdups } }: LinkInRun): string[] {
  if (kind !== 'key-free') return [];
  const ofReplicas = holdups.filter((holdup) => holdup.node !== leader && isByRule(holdup));
  return [...grouped(ofReplicas, (holdup) => holdup.kind).values()].flatMap(([holdup]) => {
    const log = facts.logs.find(({ id }) => id === holdup?.event);
    const said =
      log &&
      listLogged(facts).findLast(
        (one) =>
          one.node === log.node && one.program === 'patroni' && one.fromMs <= log.t && log.line.includes(one.message),
      );
    return said ? [`${said.node} logged “${said.message}”.`] : [];
  });
}

/** The other lines name a passing step, or an error whose reason another line has. */
function isByRule({ kind }: Holdup): boolean {
  return ['nofailover', 'watchdog', 'lag', 'timeline', 'no-quorum', 'paused', 'primary-alive'].includes(kind);
}
