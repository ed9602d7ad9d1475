import { FROZEN_CONNECTIONS } from '../../cluster/components/known-bugs/table.js';
import { modelOf } from '../../cluster/components/router-models.js';
import { formatDuration } from '../../core/units.js';
import { NO_STANDBY } from '../../verdict/judge/outage/no-standby.js';
import { durationOf } from '../../verdict/judge/outage/outage.js';
import type { Interval, RunResult } from '../../verdict/judge/run-result.js';
import { MEASUREMENT_CHECKS } from '../../verdict/judge/verdict.js';
import { formatCount } from '../../verdict/report/format.js';
import { PROBLEMS } from '../../verdict/rules/registry.js';
import type { HarmKind } from '../../verdict/rules/rule.js';
import { hasFailed, hasTakenOver, lackOfProof, needsTakeover } from './checks.js';
import { isOutageChecked, outageLimitMs, type Standard } from './drill-job.js';
import { HANG_S, LOAD, type Drill } from './drills.js';
import { isBugOfTwin } from './known-bugs.js';
import { doubtOf, occurred, type DrillRun as Run, type Measure } from './measure.js';
import { withUsersNames } from './users-names.js';
import { unformed, wholeness } from './wholeness.js';

export type { Measure, ObjectiveName } from './measure.js';

/** An outage that begins later than this before a heal may be the heal's own. */
const BEFORE_HEAL_MS = 2000;

/** All that a run has measured; nothing if it was broken off. */
export function measuresOf(result: RunResult, drill: Drill, standard: Standard): Measure[] {
  const measures = result.noCluster ? unformed(result.noCluster) : measuredBy({ ...standard, result, drill });
  const named = (text: string): string => withUsersNames(text, standard.configuration);
  return measures.map(({ text, doubt, ...rest }) => ({
    ...rest,
    text: named(text),
    ...(doubt && { doubt: named(doubt) }),
  }));
}

function measuredBy(run: Run): Measure[] {
  const { result, drill } = run;
  if (result.interrupted || !('final-read' in result.harness.phasesMs)) return [];
  const ofFaults = drill.kind === 'turns' ? [] : [loss, outage, hang, unanswered, failover, staleReads];
  const all = [splitBrain, misroutes, ...ofFaults, wholeness].flatMap((measure) => measure(run) ?? []);
  return all.map((measure) =>
    measure.isHarm
      ? weighed(measure, run)
      : { ...measure, doubt: lackOfProof(measure.kind, all, run) ?? measure.doubt },
  );
}

/** Takes back what a harm says of an objective where the drill cannot decide that. */
function weighed(measure: Measure, { result, drill, configuration }: Run): Measure {
  const { kind } = measure;
  if (drill.noRemedy !== undefined && ['outage', 'hang', 'unanswered'].includes(kind))
    return { ...measure, misses: undefined };
  if (result.projectOptions !== undefined) return measure;
  const assumption = PROBLEMS.map(({ assumes }) => assumes?.(configuration, drill.name, kind)).find(Boolean);
  return assumption === undefined ? measure : { ...measure, misses: undefined, assumption };
}

function counted(kind: HarmKind, value: number, unit: 'writes' | 'sessions', text: (count: string) => string): Measure {
  const short = value === 0 ? 'none' : formatCount(value, unit.slice(0, -1));
  return { kind, value, unit, short, text: text(value === 0 ? `no ${unit}` : short), isHarm: value > 0 };
}

function splitBrain({ result }: Run): Measure {
  const { staleWrites, unit } = result.splitBrain;
  const why = unit === undefined ? '' : `, since ${unit} had not started Patroni again`;
  return {
    ...counted(
      'split-brain',
      staleWrites,
      'writes',
      (count) => `the old leader took ${count} beside the new one${why}`,
    ),
    ...(staleWrites > 0 && { misses: 'one-primary' }),
  };
}

function loss({ result, promises, objectives: { rpoMs } }: Run): Measure {
  const mayLose = !promises.keepsWrites && rpoMs !== 0;
  const ofClients = mayLose ? 0 : (result.clients ?? []).reduce((sum, client) => sum + (client.lost ?? 0), 0);
  const lost = result.writes.lost + ofClients;
  // No setting bounds what applications lose at a second primary.
  const isUnbounded = lost > 0 && result.splitBrain.routedStaleWrites > 0;
  const isHarm =
    hasFailed(result, 'loss') || ofClients > 0 || isUnbounded || lossMs(lost) > (rpoMs ?? Number.POSITIVE_INFINITY);
  return {
    ...counted('loss', lost, 'writes', (count) => `${count} lost after the commit`),
    isHarm,
    ...(isHarm && { misses: 'rpo' }),
    ...(isUnbounded && { follows: 'split-brain' }),
  };
}

/** The time that the load takes for so many writes. */
function lossMs(writes: number): number {
  return (1000 * writes) / LOAD.writesPerSecond;
}

function misroutes(run: Run): Measure {
  const { result, drill } = run;
  const count = result.misroutes.writeSessionsOnReplica;
  // The DCS of pods also keeps their Services up to date. The outage has the time that this has cost.
  const followsLate = drill.name === 'dcs-lost' && result.route && modelOf(result.route.router)?.keepsLastLeader;
  const isOfOutage = followsLate && outage(run).isHarm;
  return {
    ...counted('misroutes', count, 'sessions', (sessions) => `${sessions} for writes went to a replica`),
    ...(count > 0 && (isOfOutage ? { follows: 'outage' } : { misses: 'rto', lastsUntilHeal: true })),
  };
}

/** From the first fault until its heal began; undefined for a fault that is over by itself, or within seconds. */
function faultTime({ result: { faults }, drill }: Run): Interval | undefined {
  const heals = faults.flatMap(({ healingAtMs }) => healingAtMs ?? []);
  if (heals.length === 0 || drill.kind === 'short' || drill.kind === 'other') return undefined;
  return { fromMs: faults[0]?.effectiveAtMs ?? 0, toMs: Math.min(...heals) };
}

function timed(kind: HarmKind, value: number, lastsUntilHeal: boolean, what: string): Omit<Measure, 'isHarm'> {
  const length = formatDuration(value);
  const text = lastsUntilHeal ? `${what} for as long as the fault lasted (${length})` : `${what} for ${length}`;
  return {
    kind,
    value,
    unit: 'ms',
    short: lastsUntilHeal ? `${length}, until the heal` : length,
    text,
    lastsUntilHeal,
  };
}

/** Where the settings foretell no such outage, a late one is a stall that happens to span the heal. */
function endsByHeal({ fromMs, toMs }: Interval, run: Run): boolean {
  const fault = faultTime(run);
  if (!fault) return false;
  const { drill, result } = run;
  // A leader for which failsafe mode fails gives up late, and is promoted again only with its DCS.
  const hasGivenUp = drill.name === 'dcs-lost' && result.leader.timelineBefore !== result.leader.timelineAfter;
  return (
    fromMs < fault.toMs - (drill.isSurvived && !hasGivenUp ? durationOf(fault) / 2 : BEFORE_HEAL_MS) &&
    toMs >= fault.toMs
  );
}

const WITHOUT_STANDBY = {
  short: 'for good, without a standby',
  text: `writes never came back: ${NO_STANDBY}`,
  follows: 'stuck',
} as const;

function outage(run: Run): Measure {
  const { result, drill, objectives } = run;
  const { writeOutage, otherWriteOutages = [], writeOutages } = result.timings;
  if (!writeOutages) return unknown('outage', 'for how long writes were down');
  const isOpen =
    writeOutages.downAtEnd || [writeOutage, ...otherWriteOutages].some((one) => one && endsByHeal(one, run));
  const value = writeOutages.longestMs;
  const isHarm = isOpen || value > outageLimitMs(run);
  const neverFailsOver = isOpen && (drill.name === 'host-dies' || (needsTakeover(run) && !hasTakenOver(result)));
  const isUnchecked = objectives.rtoMs !== undefined && drill.noRemedy === undefined && !isOutageChecked(drill, run);
  const ofPass = isUnchecked ? 'The settings foretell an outage that the drill has not shown.' : undefined;
  return {
    ...timed('outage', value, isOpen, 'writes were down'),
    ...(value === 0 && { short: 'none', text: 'writes went on' }),
    ...(result.rejoin.lacksStandby && WITHOUT_STANDBY),
    isHarm,
    misses: (isHarm && objectives.rtoMs !== undefined) || neverFailsOver ? 'rto' : undefined,
    doubt: isHarm ? doubtOfOutage(value, isOpen, run) : ofPass,
  };
}

/** A busy machine excuses no outage that the settings foretell. */
function doubtOfOutage(lengthMs: number, isOpen: boolean, { result, drill, configuration }: Run): string | undefined {
  if (isOpen && !drill.isSurvived) return undefined;
  const isForetold = drill.kind === 'failover' && lengthMs <= (configuration.failoverMs ?? 0);
  const hasFailedIt = result.checks.some(
    ({ name, failedOnBusyMachine }) => name === 'write-outage' && failedOnBusyMachine,
  );
  return doubtOf(result, ...MEASUREMENT_CHECKS, ...(isForetold && hasFailedIt ? [] : ['write-outage']));
}

/** Stands for a time that the result lacks. */
function unknown(kind: HarmKind, what: string): Measure {
  return { ...occurred(kind, false, 'unknown', `it is unknown ${what}`), doubt: `It is unknown ${what}.` };
}

/** The longest that the load or a driver went without an answer, where that outlasted the cluster's outage. */
function hang(run: Run): Measure | undefined {
  const { result, drill, objectives, promises } = run;
  const { longestWriteMs, writeOutages } = result.timings;
  if (drill.name === 'silent-cut' && longestWriteMs === undefined) return unknown('hang', 'for how long sessions hung');
  const fault = faultTime(run);
  const ofLoad = {
    who: 'open sessions hung',
    ms: longestWriteMs ?? 0,
    isOpen: !!fault && (longestWriteMs ?? 0) > durationOf(fault) - 1000,
  };
  const ofClients = (result.clients ?? []).map(({ name, outageMs, outlastedFault, state }) => ({
    who: `${name} could not write`,
    ms: outageMs,
    isOpen: outlastedFault || state === 'not-recovered',
  }));
  const [worst] = [...(drill.name === 'silent-cut' ? [ofLoad] : []), ...ofClients].sort((a, b) => b.ms - a.ms);
  if (!worst) return undefined;
  const [clusterMs, rtoMs] = [writeOutages?.longestMs ?? 0, objectives.rtoMs ?? Number.POSITIVE_INFINITY];
  const isHarm = worst.ms > clusterMs + (HANG_S - 5) * 1000 || (worst.ms > rtoMs && clusterMs <= rtoMs);
  const isOpen = isHarm && worst.isOpen;
  const lastsMs = isOpen ? Math.max(worst.ms, promises.sessionHangMs || Number.POSITIVE_INFINITY) : worst.ms;
  return {
    ...timed('hang', worst.ms, isOpen, worst.who),
    isHarm,
    misses: isHarm && lastsMs > rtoMs ? 'rto' : undefined,
    doubt: doubtOfClients(run),
  };
}

function doubtOfClients({ result, configuration }: Run): string | undefined {
  const { clients = [] } = result;
  const broken = clients.find(({ state }) => state === 'broken');
  if (broken) return `The client ${broken.name} broke, so it has measured nothing.`;
  const held = clients.find(({ suspectedBug }) => isBugOfTwin(suspectedBug, result, configuration));
  return held && `A bug of the twin's release held ${held.name} up. Name your releases with --running.`;
}

/** Only a known bug tells that they would hang for good. */
function unanswered({ result, configuration, objectives }: Run): Measure {
  const places = (result.unanswered?.places ?? []).filter(({ bug }) => !isBugOfTwin(bug, result, configuration));
  const count = places.reduce((sum, { hung }) => sum + hung, 0);
  const measure = counted('unanswered', count, 'sessions', (all) => `${all} without a timeout never got an answer`);
  if (count === 0 || objectives.rtoMs === undefined) return measure;
  return places.some(({ bug }) => bug !== undefined)
    ? { ...measure, misses: 'rto' }
    : { ...measure, assumption: 'Sessions still hung when the drill ended, so their outage has no known length.' };
}

function failover({ result, drill, configuration }: Run): Measure | undefined {
  if (drill.kind !== 'short' && drill.name !== 'dcs-member-lost') return undefined;
  if (!drill.isSurvived) return undefined;
  const { before, after, timelineBefore, timelineAfter } = result.leader;
  if (before === null) return unknown('failover', 'which node led');
  if (before === after && timelineBefore === timelineAfter)
    return occurred('failover', false, 'none', 'the leader stayed');
  const text = before === after ? 'the leader was demoted, and promoted again' : 'it cost a failover';
  const isBusy = result.checks.some(({ name, explainedByMachine }) => name === 'leader' && explainedByMachine);
  const bug = result.knownBugs?.find(
    ({ id, isShown }) => isShown && id !== FROZEN_CONNECTIONS.id && isBugOfTwin(id, result, configuration),
  );
  const doubt = isBusy ? doubtOf(result, 'leader') : bug && `The twin's ${bug.text}`;
  return { ...occurred('failover', true, 'demoted', text), doubt };
}

function staleReads(run: Run): Measure | undefined {
  const fault = faultTime(run);
  if (run.drill.name !== 'replica-lags') return undefined;
  const value = run.result.reads.maxStalenessMs;
  if (!fault || typeof value !== 'number') return unknown('stale-reads', 'how old the rows were that readers got');
  const isOpen = value > durationOf(fault) - BEFORE_HEAL_MS;
  const doubt = isOpen ? belowLagLimit(run) : undefined;
  return { ...timed('stale-reads', value, isOpen, 'readers got ever older rows'), isHarm: isOpen, doubt };
}

/** Each query of the drill's surge writes 1 MB of WAL. On a busy machine too few are answered to reach the limit. */
function belowLagLimit({ result, promises: { readLagBytes = Infinity } }: Run): string | undefined {
  const outcome = result.steps?.find(({ name }) => name === 'surge')?.outcome ?? '';
  const writtenMb = Number(/(\d+) queries answered/.exec(outcome)?.[1]);
  if (!Number.isFinite(readLagBytes) || !(writtenMb * 1024 ** 2 <= readLagBytes)) return undefined;
  return `The drill wrote only ${writtenMb} MB of WAL, which is within the limit of lag.`;
}
