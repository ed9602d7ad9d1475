import { passedBy } from '../../../cluster/components/haproxy/health-check.js';
import { isTruthy } from '../../../cluster/components/patroni/values.js';
import { setDynamic } from '../../../cluster/source/edit.js';
import type { Analysis } from '../../measure/analysis.js';
import { isLostToFailover, isPreventableBySyncMode } from '../../checks/kinds/lost-writes.js';
import { configurationOfRun } from '../../measure/cluster/configuration.js';
import { hazardOfStaleWrites } from '../../measure/cluster/known-hazards.js';
import { findTags } from '../../measure/cluster/sync-key.js';
import { wasFailoverManual } from '../../measure/failover/manual-failover.js';
import { findPromotedWithoutKey } from '../../measure/failover/promotion.js';
import { findTwinTimeline } from '../../measure/rejoin/twin-timelines.js';
import { ASK_FOR_PRIMARY } from '../../measure/routes/client-cause.js';
import { hasUnprotectedCommit } from '../../measure/writes/unprotected-commits.js';
import { findStalePromotion, findUnsynchronousPromotion, isLostToStalePromotion } from './promotions.js';
import { findRefusedStep } from './refusals.js';
import { listTried, type Remedy } from './remedy.js';
import { CHECKS, hasTag, type CheckName } from '../../checks/index.js';

const SPLIT_BRAIN = CHECKS.map(({ name }) => name).filter((name) => hasTag(name, 'split-brain'));
/** The hazards in which only Patroni stands still. A watchdog is frozen along with its machine. */
const NEED_WATCHDOG = ['patroni-freeze', 'patroni-kill-stays-down', 'dns-outage-patroni-restart'];

/** The remedies that do not depend on a broken link, each with the checks whose failure it mends. */
export const HARM_REMEDIES: readonly (Remedy<Analysis> & { checks: readonly CheckName[] })[] = [
  {
    text: 'Promote a node only with `patronictl switchover` or `failover`, and let applications write only through a route that follows the leader key.',
    checks: SPLIT_BRAIN,
    when: (analysis) => findPromotedWithoutKey(analysis) !== null,
  },
  {
    text: 'Give your drivers a timeout for connecting and one for statements, and state the latter with `--client-timeout`.',
    checks: ['never-answered'],
    when: ({ scenario }) => scenario.userOptions?.clientTimeoutMs === 0,
  },
  {
    text: 'In maintenance mode Patroni demotes no node. {Do:end-pause}.',
    rule: 'pause',
    checks: SPLIT_BRAIN,
    when: (analysis) => hazardOfStaleWrites(analysis) === 'maintenance-mode',
  },
  {
    text: 'To reset a leader whose Patroni cannot demote it, {do:watchdog}.',
    rule: 'no-watchdog',
    checks: SPLIT_BRAIN,
    when: (analysis) =>
      NEED_WATCHDOG.includes(hazardOfStaleWrites(analysis) ?? '') && !configurationOfRun(analysis)?.hasWatchdog,
  },
  {
    text: 'To keep an old leader from acknowledging writes, {do:synchronous-mode}.',
    edits: [setDynamic('synchronous_mode', true)],
    rule: 'asynchronous',
    checks: SPLIT_BRAIN,
    when: ({ facts, leadership: { before, change }, splitBrain }) =>
      facts.config?.patroni.synchronousMode === false && change !== null && splitBrain.all.nodes.includes(before ?? ''),
  },
  {
    text: 'So that Patroni promotes no node from an older timeline, {do:check-timeline}.',
    edits: [setDynamic('check_timeline', true)],
    checks: ['lost-writes'],
    when: (analysis) =>
      findStalePromotion(analysis) !== undefined && !isTruthy(analysis.scenario.stack.patroni?.['check_timeline']),
  },
  {
    text: 'With asynchronous replication, a failover loses the writes that no replica has yet. To prevent that, {do:synchronous-mode}.',
    edits: [setDynamic('synchronous_mode', true)],
    rule: 'asynchronous',
    checks: ['lost-writes'],
    when: (analysis) => isPreventableBySyncMode(analysis) && !isLostToStalePromotion(analysis),
  },
  {
    text: 'A manual failover promotes a replica even if that lacks writes. Use a switchover while the leader runs, and otherwise bring the leader back if you can.',
    checks: ['lost-writes'],
    when: (analysis) =>
      isLostToFailover(analysis) &&
      analysis.facts.config?.patroni.synchronousMode === false &&
      wasFailoverManual(analysis),
  },
  {
    text: 'Set `synchronous_commit` to `on`: otherwise commits do not wait for the synchronous standby.',
    rule: 'asynchronous',
    checks: ['lost-writes'],
    when: (analysis) => isLostToFailover(analysis) && configurationOfRun(analysis)?.commitsWait === false,
  },
  {
    text: 'A manual failover may promote a node that is not synchronous. Use a switchover while the leader runs.',
    scenario: 'failover-api',
    checks: ['lost-writes'],
    when: (analysis) =>
      findUnsynchronousPromotion(analysis) !== undefined && listTried(analysis, 'failover').length > 0,
  },
  {
    text: 'A leader without a standby commits alone. To prevent that, {do:strict-on}.',
    edits: [setDynamic('synchronous_mode_strict', true)],
    rule: 'not-strict',
    checks: ['lost-writes'],
    when: (analysis) =>
      isLostToFailover(analysis) &&
      !analysis.facts.config?.patroni.synchronousModeStrict &&
      hasUnprotectedCommit(analysis.facts, analysis.ledger.lost),
  },
  {
    text: 'In synchronous mode, a switchover needs a standby that `patronictl list` shows as synchronous. {Do:untag-nosync}.',
    checks: ['answers', 'steps', 'leader'],
    when: lacksStandbyByTags,
  },
  {
    text: 'Let the port for writes check `/primary`, which only the leader passes.',
    rule: 'writes-to-replicas',
    checks: ['misroutes'],
    when: ({ facts: { config }, misroutes }) =>
      misroutes.writes.length > 0 && config?.haproxy !== undefined && passedBy(config.haproxy.rwCheck) !== 'leader',
  },
  {
    text: 'So that no session stays with a node that has left, {do:shutdown-sessions}.',
    rule: 'no-shutdown-sessions',
    checks: ['hung-sessions', 'write-outage'],
    when: ({ hungPools }) => hungPools.some(({ pool, isKeptByProxy }) => pool === 'writer' && isKeptByProxy),
  },
  {
    text: 'So that Patroni promotes no node from an older timeline, {do:check-timeline}. Such a replica needs a new copy, so {do:reinit}.',
    checks: ['convergence'],
    when: (analysis) => findTwinTimeline(analysis)?.isProven === true,
  },
  {
    text: 'To replace the damaged copy, {do:reinit}.',
    checks: ['amcheck'],
    when: ({ facts, leadership: { after } }) =>
      after !== null && facts.amchecks.every(({ node, damaged }) => node !== after || damaged.length === 0),
  },
  {
    text: ASK_FOR_PRIMARY,
    checks: ['clients'],
    when: ({ clients }) => clients.some(({ cause }) => cause?.remedy === ASK_FOR_PRIMARY),
  },
];

/** Whether Patroni refused a switchover for want of a synchronous standby, while every replica had the tag nosync. */
function lacksStandbyByTags(analysis: Analysis): boolean {
  const { facts, leadership } = analysis;
  const time = findRefusedStep(analysis);
  if (!time?.answer?.includes('sync_standby')) return false;
  const replicas = facts.patroniNodes.filter((node) => node !== leadership.before);
  return replicas.every((node) => isTruthy(findTags(analysis, node, time.fromMs)['nosync']));
}
