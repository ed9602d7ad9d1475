import { passedBy } from '../../../cluster/components/haproxy/health-check.js';
import { isTruthy, sectionOf } from '../../../cluster/components/patroni/values.js';
import { HOLDUP_LINES } from '../../../history/holdup-lines.js';
import { promisesOf, type Configuration } from '../../hazards/promises.js';
import type { Analysis } from '../analysis.js';
import { configurationOfRun } from '../cluster/configuration.js';
import { hazardOfLoss, hazardOfStaleWrites } from '../cluster/known-hazards.js';
import { obstacleOf } from '../rejoin/stuck-node.js';
import { commitsWithoutStandby } from '../writes/unprotected-commits.js';
import { REMEDIES as R } from './remedies.js';
import type { Remedy } from './remedy.js';

/** Each function chooses the remedies for one harm other than an outage, apart from what is already in force. */

export function remedySplitBrain(analysis: Analysis): Remedy[] {
  const configuration = configurationOfRun(analysis);
  if (!configuration || analysis.splitBrain.all.stale.length === 0) return [];
  if (hazardOfStaleWrites(analysis) === 'maintenance-mode') return [R.resume];
  const { keepsWrites, fences } = promisesOf(configuration);
  return keepsWrites ? [] : [fences ? R.synchronousMode : R.fence];
}

export function remedyLoss(analysis: Analysis): Remedy[] {
  const configuration = configurationOfRun(analysis);
  if (!configuration || analysis.ledger.lost.length === 0 || analysis.leadership.change === null) return [];
  const { patroni, commitsWait } = configuration;
  if (!patroni.synchronousMode) return [R.synchronousMode];
  if (commitsWait === false) return [R.synchronousCommit];
  if (hazardOfLoss(analysis) !== undefined) return [R.noForcedFailover];
  return !patroni.synchronousModeStrict && commitsWithoutStandby(analysis.facts) ? [R.strictMode] : [];
}

export function remedyMisroutes(analysis: Analysis): Remedy[] {
  const { haproxy } = analysis.facts.config ?? {};
  if (!haproxy || analysis.misroutes.writes.length === 0) return [];
  if (passedBy(haproxy.rwCheck) !== 'leader') return [R.leaderCheck];
  return [haproxy.onMarkedDown === '' ? R.shutdownSessions : R.quickerChecks];
}

export function remedySessions({ facts }: Analysis): Remedy[] {
  return [facts.config?.haproxy?.onMarkedDown === '' ? R.shutdownSessions : R.clientTimeouts];
}

export function remedyStaleReads({ facts }: Analysis): Remedy[] {
  const { haproxy } = facts.config ?? {};
  if (!haproxy) return [];
  if (!/[?&]lag=/.test(haproxy.roCheck)) return [R.lagLimit];
  return haproxy.onMarkedDown === '' ? [R.shutdownSessions] : [];
}

export function remedyReadOutage({ facts, readOutage: { main } }: Analysis): Remedy[] {
  const { haproxy } = facts.config ?? {};
  if (!haproxy || !main) return [];
  const middleMs = (main.fromMs + main.toMs) / 2;
  const changes = facts.proxyServers.filter(({ backend, t }) => backend === 'postgres_ro' && t <= middleMs);
  const isAnyUp = [...new Map(changes.map(({ server, up }) => [server, up])).values()].includes(true);
  if (changes.length === 0) return [];
  if (isAnyUp) return [haproxy.onMarkedDown === '' ? R.shutdownSessions : R.quickerChecks];
  return passedBy(haproxy.roCheck) === 'replicas' ? [R.readFallback] : [];
}

/** For the nodes that do not follow the leader at the end. */
export function remedyAbsence(analysis: Analysis): Remedy[] {
  const { facts, nodeErrors, rejoin } = analysis;
  const failing = nodeErrors.filter(({ failedTo }) => failedTo === 'stream').map(({ node }) => node);
  const nodes = new Set([...failing, ...(rejoin.node !== null && rejoin.obstacle ? [rejoin.node] : [])]);
  const rewind = facts.config ? configurationOfRun(analysis)?.rewind : undefined;
  return [...nodes].flatMap((node) => remedyNode(analysis, node, rewind));
}

/** What pg_rewind says when the WAL since the last common checkpoint is gone. */
const LACKS_WAL = /could not (?:open file .*pg_wal|find previous WAL record|restore file)/;
const DIRECTORY_IN_USE = /pg_basebackup: .*(?:File exists|exists but is not empty)/;

function remedyNode(analysis: Analysis, node: string, rewind: Configuration['rewind']): Remedy[] {
  const { facts, nodeErrors, scenario } = analysis;
  const sinceMs = facts.firstFaultMs ?? 0;
  const evidence = obstacleOf(facts, node, sinceMs)?.evidence ?? [];
  const obstacle = facts.logs.findLast(({ id }) => evidence.includes(id))?.tag;
  const error = nodeErrors.find((one) => one.node === node)?.message;
  const own = facts.logs.filter((log) => log.node === node && log.t >= sinceMs);
  const lastRewind = own.findLast(({ tag }) => tag === 'rewind-done' || tag === 'rewind-failed');
  if (DIRECTORY_IN_USE.test(error ?? '')) return [R.tablespace];
  if (lastRewind?.tag === 'rewind-failed') {
    const settings = { ...sectionOf(scenario.stack.patroni?.['postgresql']), ...scenario.stack.local?.[node] };
    const clones = isTruthy((settings as Record<string, unknown>)['remove_data_directory_on_rewind_failure']);
    const lacksWal = own.some(({ line }) => LACKS_WAL.test(line));
    return [R.reinit, ...(clones ? [] : [R.cloneAfterRewind]), ...(lacksWal ? [R.keepWal] : [])];
  }
  if (obstacle === 'wal-removed') return [R.reinit, R.keepWal];
  if (obstacle === 'timeline-forked' && rewind === 'off') return [R.reinit, R.rewind];
  if (obstacle === 'timeline-forked' && rewind === 'no-hints') return [R.reinit, R.rewindHints];
  if (obstacle !== undefined && obstacle !== 'slot-missing') return [R.reinit];
  if (error === undefined) return [];
  return [own.some(({ line }) => HOLDUP_LINES['start-failed'].test(line)) ? R.cannotStart : R.mendError];
}
