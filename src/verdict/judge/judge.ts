import { stampVersion } from '../../core/harness-version.js';
import { copyOf } from '../measure/writes/consumers.js';
import type { HistoryEvent } from '../../history/events.js';
import { packagesOfRun } from '../../core/packages.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { adviceOf } from '../explain/advice.js';
import type { Analysis } from '../measure/analysis.js';
import { brokenPartOf } from '../explain/broken-part.js';
import { runCheck } from '../checks/run-check.js';
import { CHECKS, hasTag } from '../checks/index.js';
import { conditionsOf } from '../measure/cluster/conditions.js';
import { neverBegan, phaseStart, type Facts } from '../measure/events/facts.js';
import { harnessLoadOf } from '../measure/harness/harness-load.js';
import { findOutageLimitMs, summarizeRun } from '../explain/headline.js';
import { describeInterruptedOutage, describeTest, writeHeadline } from '../explain/heading/heading.js';
import { tellWrites } from '../explain/heading/tell-outage.js';
import { countEvidenceOf } from '../measure/events/evidence.js';
import { summaryOf } from '../measure/events/injections.js';
import { totalOf } from '../../core/interval.js';
import { readCountsOf } from '../measure/reads/reads.js';
import { routeOutcomesOf } from '../measure/routes/route-outcomes.js';
import { holdingsOf } from '../measure/routes/two-holders.js';
import { settingsOf } from '../measure/cluster/effective-settings.js';
import { NO_WRITES } from '../measure/writes/ledger.js';
import type { RunResult } from '../explain/run-result.js';
import { commitsWithoutStandby } from '../measure/writes/unprotected-commits.js';
import {
  causeOf,
  dependsOnFiles,
  listDoubtedFailures,
  listStandingFailures,
  mergeVerdicts,
} from '../checks/verdict.js';
import { sitePromotionsOf } from '../measure/failover/sites.js';
import { dataOptionsOf } from '../../scenario/file/data.js';
import { lacksStandby } from '../measure/outage/no-standby.js';
import { dataIn } from '../measure/rejoin/data.js';
import { stepsIn } from '../measure/events/step-summaries.js';
import { knownBugsOf } from '../explain/known-bugs.js';
import { listOpenPoints } from '../explain/open-points.js';
import { countErasedWrites } from '../measure/writes/erased-writes.js';
import { findRestartNote } from '../measure/cluster/restarts.js';
import { describeUntestedVersions, describeUnsupportedPair } from '../../cluster/components/patroni/versions.js';
import { idleUnitOf } from '../measure/cluster/supervisor.js';
import { describeCutOff } from '../../history/cluster-state.js';
import { failoverResult, timingsOf, UNKNOWN_TIMINGS } from '../explain/timings.js';
import { gatherEvidence } from '../explain/evidence.js';
import { explainCause, joinCauses } from '../explain/explain-cause.js';
import { detectAttach, formatServiceOptions } from '../../scenario/clients/service/options.js';
import { pickWorse } from '../checks/limits/objectives.js';
import { listOutageSummaries } from '../measure/outage/summaries.js';
import { traceSites } from '../explain/site-course.js';
import { listNotTested } from '../explain/not-tested.js';
import type { Check } from '../checks/result.js';
import { analyse } from '../checks/analyse.js';
import { intervalOf } from '../measure/timings.js';
import { Crashes } from './crashes.js';
import { wasSuspended } from '../explain/heading/trouble.js';
import { describeSuspensions } from '../measure/harness/suspensions.js';
import { listHitHosts } from '../measure/events/hit-hosts.js';

/** What run.json has in place of a required field whose part has crashed. No report shows it. */
const CRASHED = {
  leader: { before: null, after: null, timelineBefore: null, timelineAfter: null },
  reads: { attempted: 0, succeeded: 0, byNode: {}, maxStalenessMs: null },
  splitBrain: { staleWrites: 0, routedStaleWrites: 0, dualWritableMs: 0, nodes: [] },
  misroutes: { writeSessionsOnReplica: 0, readSessionsOnPrimary: 0 },
  rejoin: { node: null, means: 'none', ms: null, evidence: [] },
  harness: { maxLoopDelayMs: 0, gaps: 0, skippedAttempts: 0, phasesMs: {}, overheadMs: 0 },
} satisfies Partial<RunResult>;

/**
 * Judges a history against its scenario. Pure: the same history always gives the same result. A part that throws is
 * named in the result, and the run does not pass. `harnessVersion` is the caller's release.
 */
export function judge(written: Scenario, events: readonly HistoryEvent[], harnessVersion?: string): RunResult {
  const crashes = new Crashes();
  const { attempt } = crashes;
  const analysis = attempt('events', () => analyse(written, events)) ?? analyse(written, []);
  const { facts } = analysis;
  const scenario = attempt('limits', () => analysis.scenario) ?? written;
  const withoutObjectives = attempt('limits', () => analysis.withoutObjectives) ?? null;
  const checks: Check[] = [];
  for (const definition of CHECKS) {
    const own = hasTag(definition.name, 'objective') ? withoutObjectives : null;
    const run = (view: Analysis): Check | null => crashes.note(runCheck(definition, view, checks));
    const check = pickWorse(run(analysis), own && run(own));
    const hasFound = check && (check.verdict === 'fail' || dependsOnFiles(check));
    if (check && (!neverBegan(facts) || (hasTag(definition.name, 'before-load') && hasFound))) checks.push(check);
  }
  const placed = events.find((event) => event.kind === 'placement');
  const hitHosts = attempt('hitHosts', () => listHitHosts(analysis, placed?.placement)) ?? [];
  const compared = events.findLast((event) => event.kind === 'state-compared');
  const standing = attempt('verdict', () => listStandingFailures(analysis, checks)) ?? [];
  const [deciding, aborted] = standing.length > 0 ? [standing, null] : [checks, facts.aborted];
  const verdict = mergeVerdicts(deciding, aborted);
  const { ignoredLines } = facts.aborted?.noCluster ?? facts.start ?? {};
  const measured = attempt('data', () => dataIn(analysis));
  const knownBugs = attempt('knownBugs', () => knownBugsOf(analysis, checks)) ?? [];
  const outageLimitMs = attempt('limits', () => findOutageLimitMs(analysis, checks));
  const unsupportedVersions = facts.start && describeUnsupportedPair(facts.start.versions);
  const untestedVersions = facts.start && describeUntestedVersions(facts.start.versions);
  const restart = attempt('restart', () => findRestartNote(analysis));
  const isSuspended = wasSuspended(facts);
  const suspension = isSuspended && verdict === 'inconclusive' ? `${describeSuspensions(facts.suspensions)}.` : null;
  const cause = suspension ?? causeOf(verdict, deciding, aborted);
  const failures = verdict === 'inconclusive' ? listDoubtedFailures(checks) : deciding;
  const explained =
    aborted || suspension ? undefined : attempt('causes', () => explainCause(analysis, failures, knownBugs));
  const { cause: wholeCause, remedy } = joinCauses(cause ?? '', explained?.causes ?? []);
  const judged = { verdict, checks, causes: explained?.causes ?? [], told: `${wholeCause} ${remedy}` };
  const seen = attempt('decisions', () => gatherEvidence(analysis, judged));
  const summary = attempt('details', () => summarizeRun(analysis, verdict, checks)) ?? { headline: '' };
  const openPoints = aborted ? {} : attempt('questions', () => listOpenPoints(analysis, checks, explained?.causes));
  const ofRun = attempt('notTested', () => listNotTested(analysis, verdict === 'fail'));
  const notTested = [...(openPoints?.notTested ?? []), ...(ofRun ?? [])];
  const cutOff = describeCutOff(compared?.differences);
  const result: RunResult = {
    schemaVersion: 1,
    ...(harnessVersion !== undefined && stampVersion(harnessVersion, events.slice(0, 1))),
    scenario: scenario.name,
    title: scenario.title,
    act: attempt('act', () => adviceOf(analysis, verdict, checks)) ?? null,
    tags: scenario.tags,
    broke: brokenPartOf(scenario),
    reference: scenario.reference ?? null,
    hazard: scenario.hazard?.trim() ?? null,
    seed: facts.start?.seed ?? 0,
    profile: facts.start?.profile ?? scenario.stack.profile,
    ...(scenario.stack.replication === undefined ? {} : { replication: scenario.stack.replication }),
    ...packagesOfRun(scenario.stack),
    verdict,
    ...summary,
    ...(cutOff !== undefined && { headline: `${cutOff} ${summary.headline}`.trim() }),
    ...(outageLimitMs !== undefined && { limitsMs: { writeOutage: outageLimitMs } }),
    cause: cause && wholeCause,
    ...explained,
    ...(remedy && { remedy: verdict === 'fail' ? remedy : `If an idle machine shows the same: ${remedy}` }),
    ...openPoints,
    interrupted: facts.aborted?.reason === 'interrupted',
    ...(scenario.testExpects && !scenario.hasCaller && { isApplicationTest: true }),
    ...(facts.testFailed && { testErrors: facts.testFailed.errors }),
    ...(facts.aborted?.noCluster && { noCluster: facts.aborted.noCluster }),
    ...(ignoredLines && { ignoredLines }),
    startedAt: facts.start?.startedAt ?? '',
    durationMs: facts.endMs,
    versions: facts.start?.versions ?? { patroni: '', postgresql: '', etcd: '', haproxy: '' },
    ...(facts.start?.host ? { host: facts.start.host } : {}),
    ...routeIn(facts),
    ...attempt('routes', () => routesIn(analysis)),
    ...attempt('clients', () => clientsIn(analysis)),
    ...formatServiceOptions(scenario),
    ...detectAttach(scenario),
    ...attempt('hungSessions', () => analysis.hungPools.length > 0 && { hungSessions: [...analysis.hungPools] }),
    ...attempt('unanswered', () => analysis.unanswered && { unanswered: analysis.unanswered }),
    ...attempt('nodeErrors', () => analysis.nodeErrors.length > 0 && { nodeErrors: [...analysis.nodeErrors] }),
    ...seen,
    knownBugs,
    ...(unsupportedVersions && { unsupportedVersions }),
    ...(untestedVersions && { untestedVersions }),
    ...(restart && { restart }),
    ...(scenario.stack.file === undefined ? {} : { stackFile: scenario.stack.file }),
    ...(scenario.stack.clusterName !== undefined && { scope: scenario.stack.clusterName }),
    ...(scenario.sideOf && { sideOf: scenario.sideOf }),
    ...(scenario.userOptions && { userOptions: scenario.userOptions }),
    ...(scenario.stack.project === undefined ? {} : { projectOptions: scenario.stack.project.options }),
    ...(scenario.stack.project &&
      facts.vipMoves.length > 0 &&
      attempt('virtualIps', () => ({ virtualIps: holdingsOf(facts) }))),
    ...(scenario.stack.changes === undefined ? {} : { changes: scenario.stack.changes }),
    ...(scenario.filesSay?.cluster && { understood: scenario.filesSay.cluster }),
    ...(scenario.adapted && { adapted: scenario.adapted }),
    ...attempt('sites', () => {
      const sites = traceSites(analysis);
      return sites && { sites };
    }),
    ...(placed && { placement: placed.placement }),
    ...(hitHosts.length > 0 && { hitHosts }),
    ...(compared && { differences: compared.differences }),
    settings: attempt('settings', () => settingsOf(facts.config)) ?? {},
    conditions: attempt('conditions', () => conditionsOf(scenario, { ...facts, ...measured })) ?? [],
    ...measured,
    ...dataOptionsOf(scenario.stack),
    faults: attempt('faults', () => analysis.injections.filter(({ command }) => !command).map(summaryOf)) ?? [],
    ...attempt('steps', () => stepsIn(facts.steps)),
    leader: attempt('leader', () => leaderOf(analysis)) ?? CRASHED.leader,
    timings: attempt('timings', () => (isSuspended ? UNKNOWN_TIMINGS : timingsOf(analysis))) ?? UNKNOWN_TIMINGS,
    failovers: attempt('failovers', () => analysis.failovers.map((one) => failoverResult(analysis, one))) ?? [],
    outages: attempt('outages', () => (isSuspended ? [] : listOutageSummaries(analysis))) ?? [],
    ...(notTested.length > 0 && { notTested }),
    writes: attempt('writes', () => writesOf(analysis)) ?? NO_WRITES,
    ...attempt('sitePromotions', () => facts.sites.length > 0 && { sitePromotions: sitePromotionsOf(analysis) }),
    reads: attempt('reads', () => readCountsOf(facts)) ?? CRASHED.reads,
    ...attempt('consumers', () => consumersIn(analysis)),
    splitBrain: attempt('splitBrain', () => splitBrainResult(analysis)) ?? CRASHED.splitBrain,
    misroutes: attempt('misroutes', () => misroutesResult(analysis)) ?? CRASHED.misroutes,
    rejoin: attempt('rejoin', () => rejoinResult(analysis)) ?? CRASHED.rejoin,
    ...(facts.aborted && { aborted: { cause: causeOf('pass', [], facts.aborted) ?? '', code: facts.aborted.code } }),
    checks,
    ...attempt('evidence', () => ({ evidence: countEvidenceOf(analysis) })),
    harness: attempt('harness', () => harnessOf(analysis)) ?? CRASHED.harness,
  };
  return crashes.addTo({ ...result, ...attempt('headline', () => headResult(result)) });
}

/** What the heading has pushed aside opens the details: why a run was aborted, or the outage beside a test's result. */
function headResult(result: RunResult): Pick<RunResult, 'headline' | 'details'> {
  const text = [writeHeadline(result).text, describeInterruptedOutage(result)].filter(Boolean).join(' ');
  const headline = (result.verdict !== 'pass' && describeTest(result)) || text;
  const aside = result.headline || (describeTest(result) !== null && tellWrites(result)?.sentence);
  if (!aside || text.includes(aside)) return { headline };
  return { headline, details: [aside, result.details].filter(Boolean).join(' ') };
}

function routeIn({ config }: Facts): Pick<RunResult, 'route'> {
  if (!config?.route) return {};
  const { name, router, write, read } = config.route;
  return { route: { name, router, write, read } };
}

function routesIn({ routes }: Analysis): Pick<RunResult, 'routes'> {
  return routes.length === 0 ? {} : { routes: routeOutcomesOf(routes) };
}

function clientsIn({ clients, scenario: { clientsOption } }: Analysis): Pick<RunResult, 'clients' | 'clientsOption'> {
  return { ...(clients.length === 0 ? {} : { clients: [...clients] }), ...(clientsOption ? { clientsOption } : {}) };
}

function consumersIn({ consumers }: Analysis): Pick<RunResult, 'consumers'> {
  return consumers.length === 0 ? {} : { consumers: consumers.map(copyOf) };
}

function writesOf(analysis: Analysis): RunResult['writes'] {
  const { ledger, cancelled, facts } = analysis;
  const erased = countErasedWrites(analysis);
  const withoutStandby = commitsWithoutStandby(facts);
  return {
    ...ledger.counts,
    ...(erased && { erased }),
    ...(cancelled && { cancelled }),
    ...(withoutStandby !== undefined && { withoutStandby }),
  };
}

function leaderOf({ leadership }: Analysis): RunResult['leader'] {
  const { before, after, timelineBefore, timelineAfter } = leadership;
  return { before, after, timelineBefore, timelineAfter };
}

function splitBrainResult(analysis: Analysis): RunResult['splitBrain'] {
  const { splitBrain } = analysis;
  const unit = splitBrain.all.stale.length > 0 ? idleUnitOf(analysis)?.name : undefined;
  const { stale, periods, nodes } = splitBrain.all;
  return {
    staleWrites: stale.length,
    routedStaleWrites: splitBrain.routedStale.length,
    dualWritableMs: totalOf(periods),
    nodes,
    ...(unit !== undefined && { unit }),
    ...(splitBrain.provoked.length > 0 && { provokedWrites: splitBrain.provoked.length }),
  };
}

function misroutesResult({ misroutes }: Analysis): RunResult['misroutes'] {
  return { writeSessionsOnReplica: misroutes.writes.length, readSessionsOnPrimary: misroutes.readsOnPrimary };
}

function rejoinResult(analysis: Analysis): RunResult['rejoin'] {
  const { node, means, ms, since, shutdownMs, obstacle, evidence, hadDiverged, lacksInfoLines, followsArchive } =
    analysis.rejoin;
  return {
    node,
    means,
    ms,
    ...(since && { since }),
    ...(shutdownMs === undefined ? {} : { shutdownMs }),
    ...(hadDiverged && { hadDiverged }),
    ...(lacksInfoLines && { lacksInfoLines }),
    ...(followsArchive && { followsArchive }),
    ...(obstacle ? { reason: obstacle.reason } : {}),
    ...(lacksStandby(analysis) && { lacksStandby: true }),
    evidence,
  };
}

function harnessOf({ facts, scenario, machine }: Analysis): RunResult['harness'] {
  const phasesMs: RunResult['harness']['phasesMs'] = {};
  facts.phases.forEach((phase, index) => {
    phasesMs[phase.phase] = (phasesMs[phase.phase] ?? 0) + (facts.phases[index + 1]?.t ?? facts.endMs) - phase.t;
  });
  return {
    maxLoopDelayMs: facts.loopDelays.reduce((max, delay) => Math.max(max, delay.maxMs), 0),
    ...(wasSuspended(facts) && { suspensions: facts.suspensions }),
    gaps: facts.gaps.length,
    overheadMs: overheadOf(facts, phasesMs, scenario),
    skippedAttempts: [...facts.skippedWrites, ...facts.skippedReads].reduce((sum, skip) => sum + skip.count, 0),
    phasesMs,
    ...connectionsOf({ facts, scenario }),
    ...machineOf(machine),
  };
}

/** The harness's own connections, and its sessions at a server. */
function connectionsOf(analysis: Pick<Analysis, 'facts' | 'scenario'>): Pick<RunResult['harness'], 'connections'> {
  const load = harnessLoadOf(analysis);
  if (!load) return {};
  const { held, newPerSecond, serverSessions } = load;
  return { connections: { held, newPerSecond, serverSessions } };
}

function machineOf({
  measured,
  spells,
  stalls,
  doubtfulSpells,
  saturatedMs,
  unknownMs,
  measuredMs,
  worst,
}: Analysis['machine']) {
  if (!measured) return {};
  const intervals = (list: typeof spells) => list.flatMap((spell) => intervalOf(spell) ?? []);
  const unknown = unknownMs > 0 && { unknownMs, doubtfulSpells: intervals(doubtfulSpells) };
  return {
    machine: {
      measuredMs,
      saturatedMs,
      spells: intervals(spells),
      ...(stalls.length > 0 && { stalls }),
      ...unknown,
      ...worst,
    },
  };
}

/** The default of a scenario's `after` (scenario/file/schema.ts). */
const USUAL_AFTER_MS = 1000;

/**
 * The cost that every run has, in ms: all time but the faults, the recovery from them and what the scenario watches (in
 * a bootstrap scenario, also the bring-up).
 */
function overheadOf(facts: Facts, phasesMs: RunResult['harness']['phasesMs'], { after, expect }: Scenario): number {
  const recover = phaseStart(facts.phases, 'recover');
  const recovered = facts.waits.findLast(({ what }) => what === 'recovered')?.t;
  const recoveryMs = recover === undefined || recovered === undefined ? 0 : Math.max(0, recovered - recover);
  const watchedMs = recovered === undefined ? 0 : after.ms - USUAL_AFTER_MS;
  const makingMs = expect.bootstrap === undefined ? 0 : (phasesMs['bring-up'] ?? 0);
  return facts.endMs - makingMs - (phasesMs['faults'] ?? 0) - recoveryMs - Math.max(0, watchedMs);
}
