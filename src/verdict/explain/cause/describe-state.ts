import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { lsnBytes } from '../../../core/lsn.js';
import { READ_ONLY } from '../../../core/sqlstates.js';
import { formatBytes, formatDuration, plural } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { readHoldupLine } from '../../../history/holdup-lines.js';
import { describeStep } from '../../../history/step-stage.js';
import { listChangedParameters } from '../../measure/cluster/changed-parameters.js';
import { findBar, findSyncKey } from '../../measure/cluster/sync-key.js';
import { listRestarts } from '../../measure/events/restarts.js';
import { listLogged } from '../../measure/logs/quotes.js';
import { TIMEOUT } from '../../measure/outage/outage.js';
import { acknowledgedBy } from '../../measure/writes/split-brain.js';
import { findAnswer, HANG_MS, isErrorOfRunningServer, isWithin, type Answer } from './answers.js';
import { findLastCycle, identifyError, isSilent, type State } from './state.js';
import { findFaultMs } from '../../measure/events/fault-clock.js';
import { listFailedWrites } from '../../measure/outage/write-outage.js';

/** The state at one moment of an outage, as run.json has it. */
export interface SeenState {
  /** Since the first fault; negative for a step that failed before it. */
  afterMs: number;
  /** The finding or the timers have the reason. Texts of one line do without this state. */
  isAside?: true;
  /** `of` is the leader key, a node, a router, the clients … A minor row only follows from the others. */
  rows: { of: string; text: string; isMinor?: true }[];
}

type Rows = [of: string, text: string | false | undefined, isMinor?: boolean][];

const ANSWERS: Readonly<Record<Answer['kind'], string>> = {
  writes: 'takes writes directly',
  'commits-hang': 'answers queries, but completes no commit',
  'in-recovery': 'is in recovery',
  'shutting-down': 'is shutting down',
  'not-running': 'refuses connections',
  silent: 'does not answer',
  error: 'answers',
};

/** A longer proof of a fault, or text of a step, is left to the report. */
const LONGEST_PROOF = 60;
/** The decisions about the primary role, beside those that keep a node from it (patroni/ha.py). */
const DECISION = /^(demot|promot|PAUSE|DCS is not|continue to run|following)/i;
/** Two nodes are not asked at the same moment, so a replica seems to lag by a few commits. */
const LEAST_LAG_BYTES = 8192;
const STANDBY_NAMES = 'parameter "synchronous_standby_names"';
const SILENT = "no answer from Patroni's API";

export function describeState(state: State): SeenState {
  const { facts, holder, leader, atMs, use, answer, mostFailed } = state;
  // Without a node that takes writes, no router can serve a client.
  const isDown = use === 'write' && answer !== undefined && answer.kind !== 'writes';
  const code = mostFailed[0]?.code;
  const rows: Rows = [
    ...describeDcs(state),
    ['leader key', holder === undefined ? 'not seen' : (holder ?? `none; ${leader} had it last`), holder === undefined],
    ['sync key', use === 'write' && describeSyncKey(state), holder === undefined],
    ['standbys', use === 'write' && describeNamedStandbys(state)],
    ...describeNodes(state),
    ...describeRouters(state).map(([of, text]): Rows[number] => [of, text, isDown]),
    ['clients', describeClients(state), isDown && (code === READ_ONLY || !isErrorOfRunningServer(code))],
    ['in force', describeFaults(state), true],
  ];
  return {
    afterMs: Math.round(atMs - findFaultMs(facts)),
    rows: rows.flatMap(([of, text, isMinor]) => (text ? { of, text, ...(isMinor && { isMinor }) } : [])),
  };
}

/** One row for all that show the same. Several names would make the first column too wide. */
function joinNames(names: readonly string[], kind: string, text: string): Rows[number] {
  return names.length > 1 ? [kind, text && `${names.join(', ')}: ${text}`] : [names[0] ?? '', text];
}

function describeDcs(state: State): Rows {
  const { facts, dcsDown } = state;
  const { model, members } = recordedDcs(facts.start?.nodes);
  if (dcsDown.length > 0)
    return [[model.title, `has no quorum: ${dcsDown.length} of ${plural(members, 'member')} down`]];
  // A request to the DCS fails only after retry_timeout.
  const time = { ...state.outage, toMs: state.atMs };
  time.fromMs = Math.max(time.fromMs, findLastCycle(state).fromMs) - (facts.config?.patroni.retryTimeoutMs ?? 0);
  const failing = facts.patroniNodes.filter((name) =>
    facts.logs.some((log) => log.node === name && log.tag === 'dcs-error' && isWithin(log, time)),
  );
  return [[model.title, failing.length > 0 && `requests of ${formatList(failing)} have failed`]];
}

/** It matters where a commit waits for a standby, or only a standby may take over. */
function describeSyncKey(state: State): string | undefined {
  const { analysis, facts, atMs, answer, holder, isOfAllNodes } = state;
  const key = findSyncKey(facts, atMs);
  if (!key?.leader || (holder && answer?.kind === 'writes' && !isOfAllNodes)) return undefined;
  const names = key.standbys.map((node) => {
    if (findBar(analysis, node, atMs) === 'nofailover') return `${node} (tag nofailover)`;
    return hasStoppedReplay(state, node) ? `${node}, which has stopped replaying WAL` : node;
  });
  const isKnown = answer?.kind === 'commits-hang' && !listChangedParameters(analysis).includes('synchronous_commit');
  const level = isKnown && facts.config?.free?.['postgresql.synchronous_commit'];
  const named = `names ${formatList(names) || 'no standby'}${level ? ` (synchronous_commit: ${level})` : ''}`;
  // Patroni sets the parameter first, and names a new standby in the key only when that has confirmed a commit.
  const value = answer?.kind === 'commits-hang' ? findStandbyNames(state) : undefined;
  const awaitsOther = value
    ?.split(/[\s(),"]+/)
    .some((name) => facts.patroniNodes.includes(name) && !key.standbys.includes(name));
  return awaitsOther ? `${named}, but synchronous_standby_names is “${value}”` : named;
}

/** Without synchronous_mode there is no sync key, and commits wait for the standbys that were named by hand. */
function describeNamedStandbys(state: State): string | undefined {
  if (state.answer?.kind !== 'commits-hang' || findSyncKey(state.facts, state.atMs)?.leader) return undefined;
  const { facts, analysis } = state;
  const isAsWritten = !listChangedParameters(analysis).includes('synchronous_standby_names');
  const value =
    findStandbyNames(state) ?? (isAsWritten ? facts.config?.free?.['postgresql.synchronous_standby_names'] : undefined);
  const mode = facts.config?.patroni.synchronousMode === false ? ', and synchronous_mode is off' : '';
  return value && `synchronous_standby_names is “${value}”${mode}`;
}

/** The value that the leader's PostgreSQL has logged last; undefined if it may have changed without a line. */
function findStandbyNames({ facts, holder, atMs }: State): string | undefined {
  const isOwn = ({ node, t }: { node: string; t: number }): boolean => node === holder && t <= atMs;
  const last = facts.logMessages.findLast((one) => isOwn(one) && one.message.startsWith(STANDBY_NAMES));
  if (!last || facts.logOverflows.some(isOwn)) return undefined;
  const hasRestarted = listRestarts(facts).some(({ node, fromMs: t }) => isOwn({ node, t }) && t > last.t);
  return hasRestarted ? undefined : / changed to "(.*)"$/.exec(last.message)?.[1];
}

function hasStoppedReplay({ facts, atMs }: State, node: string): boolean {
  const probes = facts.probesByNode.get(node)?.filter(({ t }) => t > atMs - 2 * HANG_MS && t <= atMs) ?? [];
  const position = probes[0]?.lsn;
  return probes.length > 1 && probes.every(({ lsn, receivedLsn }) => lsn === position && (receivedLsn ?? lsn) !== lsn);
}

/** Writes need only the holder of the key. Without one, and for reads, every node matters. */
function describeNodes(state: State): Rows {
  const { facts, holder, use, isOfAllNodes } = state;
  const nodes = holder && use === 'write' && !isOfAllNodes ? [holder] : facts.patroniNodes;
  return [...Map.groupBy(nodes, (node) => describeNode(state, node))].map(([text, same]) => {
    const hasVerb = Object.values(ANSWERS).some((answer) => text.startsWith(answer));
    return joinNames(same, 'nodes', same.length > 1 && hasVerb ? `each ${text}` : text);
  });
}

function describeNode(state: State, node: string): string {
  const { analysis, facts, holder, use, atMs, outage, isOfAllNodes } = state;
  // A node that is thawed acknowledges what has hung until then.
  const isSecondPrimary = analysis.splitBrain.all.stale.some((ack) => ack.t === atMs && acknowledgedBy(ack) === node);
  const { kind, message }: Partial<Answer> = isSecondPrimary
    ? { kind: 'writes' }
    : (findAnswer(facts, node, atMs, outage) ?? {});
  const isStandby = kind === 'in-recovery' && node !== holder;
  const answer = kind && `${ANSWERS[kind]}${message === undefined ? '' : ` “${message}”`}`;
  const silence = isSilent(state, node) ? `; ${SILENT}` : '';
  if (isStandby && use === 'read') return `answers queries directly${describeLag(state, node)}${silence}`;
  if (kind === 'writes' && node === holder) {
    // Our own sessions outlast a postmaster that accepts no new one.
    const { code, stage } = state.mostFailed[0] ?? {};
    return `${ANSWERS.writes}${code === TIMEOUT && stage === 'connect' ? ', on an open session' : ''}${silence}`;
  }
  const quotes = listDecisions(state, node).map((one) => `“${one}”`);
  const ofPatroni = quotes.length > 0 ? `Patroni: ${quotes.join(', ')}` : isSilent(state, node) && SILENT;
  if (isStandby && isOfAllNodes) {
    const tag = findBar(analysis, node, atMs) === 'nofailover' ? ', with the tag nofailover' : '';
    return [`${answer}${tag}${describeLag(state, node)}`, ofPatroni].filter(Boolean).join('; ');
  }
  return [!(isStandby && ofPatroni) && answer, ofPatroni].filter(Boolean).join('; ');
}

/** Patroni's last decision, after its reason if it has logged one. “no action” tells nothing. */
function listDecisions(state: State, node: string): string[] {
  const { facts } = state;
  const cycle = findLastCycle(state);
  const logged = listLogged(facts)
    .filter((one) => one.node === node && one.program === 'patroni')
    .filter(({ fromMs, toMs }) => fromMs <= cycle.toMs && toMs >= cycle.fromMs)
    .map(({ message }) => message);
  // Older histories have no decisions, but the lines that were tagged.
  const tagged = facts.logs
    .filter((log) => log.node === node && isWithin(log, cycle))
    .flatMap(({ line }) => /\b(?:INFO|WARNING): (.*)/.exec(line)?.[1] ?? []);
  const lines = facts.decisions.length > 0 ? logged : tagged;
  const decided = lines.filter((line) => readHoldupLine(line) !== null || DECISION.test(line));
  const [reason = '', last] = [decided.at(-2), decided.at(-1)];
  if (last === undefined || lines.at(-1)?.startsWith('no action')) return [];
  return last.startsWith('following') && reason !== '' && !reason.startsWith('following') ? [reason, last] : [last];
}

function describeLag({ facts, leader, atMs }: State, node: string): string {
  const [ofLeader, probe] = [leader, node].map((name) =>
    facts.probesByNode.get(name)?.findLast(({ t, outcome }) => t <= atMs && outcome === 'ok'),
  );
  const [ahead, own] = [lsnBytes(ofLeader?.lsn), lsnBytes(probe?.lsn)];
  const lag = ahead && own && ahead - own >= LEAST_LAG_BYTES ? `, ${formatBytes(ahead - own)} behind ${leader}` : '';
  return `${lag}${probe && probe.walReceiver !== 'streaming' ? ', and does not stream' : ''}`;
}

/** A pooler and a list of hosts show nothing of their own. The clients' error tells of them. */
function describeRouters(state: State): Rows {
  const { facts, servers, routersDown, holder, use, atMs } = state;
  const faultMs = findFaultMs(facts);
  const describeSince = (t: number): string => (t > faultMs ? `, since ${formatDuration(t - faultMs)}` : '');
  const describeView = (own: State['servers']): string => {
    const up = own.filter((one) => one.up).map(({ server, t }) => `${server} is UP${describeSince(t)}`);
    const down = own.filter((one) => !one.up && (use === 'read' || one.server === holder));
    const checks = [...Map.groupBy(down, ({ detail }) => detail)].map(
      ([detail, same]) => `${same.map(({ server }) => server).join(', ')}: ${detail}`,
    );
    const { rwCheck, roCheck } = facts.config?.haproxy ?? {};
    const check = use === 'write' ? rwCheck : roCheck;
    const asked = check && down.some(({ detail }) => detail.includes('L7')) ? ` for ${check}` : '';
    const passed = check && use === 'read' ? ` (check ${check})` : '';
    return [up.length > 0 ? up.join('; ') + passed : `no server is UP${asked}`, ...checks].join('; ');
  };
  const views = Map.groupBy([...Map.groupBy(servers, ({ proxy }) => proxy)], ([, own]) => describeView(own));
  const moves = facts.vipMoves.filter(({ t }) => t <= atMs);
  const addresses = [...Map.groupBy(moves, ({ address }) => address).values()].map((own) => {
    const last = [...Map.groupBy(own, ({ node }) => node).values()].flatMap((ofNode) => ofNode.at(-1) ?? []);
    const arrival = own.findLast((move) => move.held && last.includes(move));
    return arrival ? `last taken by ${arrival.node}${describeSince(arrival.t)}` : 'on no host';
  });
  return [
    joinNames(routersDown, 'routers', routersDown.length > 0 ? 'down' : ''),
    ...[...views].map(([text, same]) =>
      joinNames(
        same.map(([proxy]) => proxy),
        'proxies',
        text,
      ),
    ),
    ['virtual IP', [...new Set(addresses)].join('; ')],
  ];
}

function describeClients({ facts, use, failed, mostFailed, atMs }: State): string | undefined {
  const requests = use === 'write' ? facts.writes : facts.reads;
  const waiting = requests.filter(
    ({ startMs, t, stage }) => stage === 'execute' && startMs < atMs - HANG_MS && t > atMs,
  );
  const hang =
    waiting.length > 0 ? `${plural(waiting.length, `${use} waits`, `${use}s wait`)} for an answer` : undefined;
  const { code, message, stage } = mostFailed.at(-1) ?? {};
  if (code === undefined || mostFailed.length < waiting.length) return hang;
  const error =
    code === TIMEOUT ? `no answer${stage === 'connect' ? ' while connecting' : ''}` : `“${message ?? code}”`;
  const all = use === 'write' ? listFailedWrites(facts) : failed;
  const [kind] = mostFailed.map(identifyError);
  const { length } = all.filter((one) => identifyError(one) === kind);
  // While the load's sessions hang, only the attempts that look for the end of the outage fail.
  const failures = `${length > 0 ? `${length} of ${plural(all.length, `failed ${use}`)}` : 'new sessions'} got ${error}`;
  // The failures are those of a longer time, so they may all have come after the moment.
  if (mostFailed.some(({ t }) => t <= atMs)) return failures;
  return hang ? `${hang}; later, ${failures}` : `later, ${failures}`;
}

function describeFaults({ faults, facts: { steps }, atMs }: State): string {
  const ofFaults = [...Map.groupBy(faults, ({ fault, operation }) => operation ?? fault)].map(([name, same]) => {
    const nodes = formatList(same.map(({ node }) => node).sort());
    // The name of such a fault does not say what it did.
    const proof = same.length === 1 && name === 'process' ? (same[0]?.effective?.proof ?? '') : '';
    return `${name} on ${nodes}${proof !== '' && proof.length <= LONGEST_PROOF ? `: ${proof}` : ''}`;
  });
  const ofSteps = steps
    .filter(({ stage, isHealable, t }) => stage === 'began' && isHealable && t <= atMs)
    .filter(({ action }) => !steps.some((one) => one.action === action && (one.sinceMs ?? Infinity) <= atMs));
  const clauses = [...Map.groupBy(ofSteps, ({ name, label }) => `${name} ${label}`).values()].flatMap(
    ([step, ...same]) => {
      if (!step) return [];
      const label = step.label.length > LONGEST_PROOF ? `${step.label.slice(0, LONGEST_PROOF)}…` : step.label;
      const nodes = formatList([step, ...same].flatMap(({ node }) => node ?? []));
      return describeStep({ name: step.name, label, ...(nodes !== '' && { node: nodes }) });
    },
  );
  return [...ofFaults, ...clauses].join('; ');
}

/** "At 10.0 s", or "At −3.70 s". */
export function labelState({ afterMs }: Pick<SeenState, 'afterMs'>): string {
  return `At ${formatDuration(afterMs).replace('-', '−')}`;
}
