import { formatDuration } from '../../core/units.js';
import type { NoCluster } from '../../history/no-cluster.js';
import { describeHang } from '../../verdict/measure/drill/hang.js';
import { NO_STANDBY } from '../../verdict/measure/outage/no-standby.js';
import { durationOf } from '../../core/interval.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { formatCount } from '../../verdict/report/format.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Measure } from '../result.js';
import { describeClient } from '../../verdict/measure/routes/clients.js';
import { describeErased } from '../../verdict/measure/writes/erased-writes.js';
import { quoteLastErrors, staysDown } from '../../verdict/measure/routes/services.js';
import { findDefinition, hasTag } from '../../verdict/checks/index.js';
import { findEndlessWait, findLoadWorstCase } from '../../verdict/explain/load-outages.js';
import { isDueToRecovery } from '../../verdict/measure/rejoin/recovery-work.js';
import { listRecords } from '../../verdict/explain/outage-end.js';

/** The numbers of a run in words, for each kind of harm. Whether one is a harm, only the run's checks say. */

export type Reading = Omit<Measure, 'isHarm'>;

export function occurred(kind: HarmKind, hasOccurred: boolean, short: string, text: string): Reading {
  return { kind, value: Number(hasOccurred), unit: 'times', short, text };
}

function broken(kind: HarmKind, short: string, text: string): Reading {
  return { ...occurred(kind, true, short, text), lastsUntilHeal: true };
}

function counted(kind: HarmKind, value: number, unit: 'writes' | 'sessions', text: (count: string) => string): Reading {
  const short = value === 0 ? 'none' : formatCount(value, unit.slice(0, -1));
  return { kind, value, unit, short, text: text(value === 0 ? `no ${unit}` : short) };
}

function timed(kind: HarmKind, value: number, lastsUntilHeal: boolean, what: string): Reading {
  const length = formatDuration(value);
  const short = lastsUntilHeal ? `at least ${length}, until the heal` : length;
  return { kind, value, unit: 'ms', short, text: `${what} for ${short}`, lastsUntilHeal };
}

export function splitBrain({ splitBrain: { staleWrites, routedStaleWrites, unit }, checks }: RunResult): Reading {
  const why = unit === undefined ? '' : `, since ${unit} had not started Patroni again`;
  const text = (count: string): string => `the old leader took ${count} beside the new one${why}`;
  const reading = counted('split-brain', Math.max(staleWrites, routedStaleWrites), 'writes', text);
  const isJudged = checks.some(({ name, verdict }) => name === 'routed-split-brain' && verdict !== 'inconclusive');
  return reading.value > 0 && isJudged ? { ...reading, routed: routedStaleWrites } : reading;
}

export function loss({ writes, clients = [], splitBrain: { routedStaleWrites } }: RunResult): Reading {
  const lost = clients.reduce((sum, client) => sum + (client.lost ?? 0), writes.lost);
  const routed = counted('loss', lost, 'writes', (count) => `${count} lost after the commit`);
  const erased = writes.erased && describeErased(writes.erased);
  const reading = erased ? { ...routed, text: `${routed.text}, and ${erased}`, erased } : routed;
  return lost > 0 && routedStaleWrites > 0 ? { ...reading, follows: 'split-brain' } : reading;
}

export function misroutes(
  { misroutes: { writeSessionsOnReplica: count }, drill }: RunResult,
  isHarm: boolean,
): Reading {
  const reading = counted('misroutes', count, 'sessions', (sessions) => `${sessions} for writes went to a replica`);
  if (!isHarm && drill?.proxyStartMs !== undefined)
    return {
      ...reading,
      text: `${reading.text}, within ${formatDuration(drill.proxyStartMs)} as a proxy started`,
      isAtProxyStart: true,
    };
  return count > 0 ? { ...reading, lastsUntilHeal: true } : reading;
}

/** Outages that add less than this to a harmless one are listed as further ones. */
const HICCUPS_MS = 1000;

export function outage(result: RunResult, isHarm: boolean): Reading {
  const { timings, rejoin } = result;
  const [{ writeOutages }, worstCase] = [timings, findLoadWorstCase(result)];
  if (!writeOutages) return occurred('outage', false, 'unknown', 'it is unknown for how long writes were down');
  const { count, longestMs, totalMs } = writeOutages;
  const records = listRecords(result, 'route');
  const [longest] = records.toSorted((a, b) => b.measuredMs - a.measuredMs);
  const ends = records.map(({ end }) => end);
  const lastsUntilHeal = ends.includes('endless') || ends.includes('never');
  const unended = ends.includes('never') ? 'for-good' : longest?.end === 'cut-short' && 'cut-short';
  // The heal may have come when writes were about to return, so this claims less than `lastsUntilHeal`.
  const isHealed = !lastsUntilHeal && records[0]?.end === 'healed';
  const isSummed = longest && (isHarm || longest.measuredMs >= longestMs + HICCUPS_MS);
  const [ms, outages] = isSummed ? [longest.measuredMs, longest.parts?.length ?? 1] : [longestMs, 1];
  const shown = result.causes?.find((one) => hasTag(one.check, 'write-outage') && (one.timeSpent ?? one.state));
  const reading: Reading = {
    ...timed('outage', ms, lastsUntilHeal || isHealed, 'writes were down'),
    ...(isHealed && { lastsUntilHeal, isHealed }),
    ...(count > outages && { further: { count: count - outages, totalMs: totalMs - ms } }),
    ...(unended && { unended }),
    ...(isDueToRecovery(result.data?.work ?? [], ms) && { isOfRecovery: true }),
    ...(shown && { isOfTimers: shown.isOfTimers ?? false }),
  };
  if (ms === 0) return { ...reading, short: 'none', text: 'writes went on' };
  if (unended === 'cut-short' && !lastsUntilHeal) {
    const short = `at least ${reading.short}`;
    return { ...reading, short, text: `writes were down for ${short}, until the run was aborted` };
  }
  if (unended !== 'for-good') {
    const text = outages > 1 ? `${reading.text}, in ${outages} outages` : reading.text;
    const endlessWait = lastsUntilHeal ? undefined : findEndlessWait(result);
    if (endlessWait)
      return { ...reading, text: `${text} (at worst without end, waiting for ${endlessWait})`, endlessWait };
    if (!worstCase || lastsUntilHeal) return { ...reading, text };
    const atWorst = `${formatDuration(worstCase.outageMs)} with the worst timing of ${worstCase.of}`;
    return { ...reading, text: `${text} (${atWorst})`, worstMs: worstCase.outageMs };
  }
  if (!rejoin.lacksStandby) return { ...reading, short: 'indefinitely', text: 'writes never came back' };
  const text = `writes never came back: ${NO_STANDBY}`;
  return { ...reading, short: 'indefinitely, without a standby', text, follows: 'stuck' };
}

export function readOutage({ timings }: RunResult, isHarm: boolean): Reading {
  const ms = timings.readOutage ? durationOf(timings.readOutage) : 0;
  const reading = timed('read-outage', ms, isHarm, 'reads were down');
  return ms === 0 && !isHarm ? { ...reading, short: 'none', text: 'reads went on' } : reading;
}

export function hang({ drill, clients = [] }: RunResult, isHarm: boolean): Reading {
  const down = clients.find(staysDown);
  if (down && isHarm) {
    const text = `the service ${down.name} ${describeClient(down)}${quoteLastErrors(down)}`;
    return {
      kind: 'hang',
      value: down.outageMs,
      unit: 'ms',
      short: `${down.name} stayed down`,
      text,
      lastsUntilHeal: true,
      serviceDown: down.name,
    };
  }
  const longest = drill?.hang;
  if (!longest) return occurred('hang', false, 'unknown', 'it is unknown for how long sessions hung');
  return {
    ...timed('hang', longest.ms, isHarm && longest.lastsUntilHeal, describeHang(longest)),
    bug: longest.suspectedBug,
  };
}

export function unanswered({ drill }: RunResult): Reading {
  const { count = 0, bug } = drill?.neverAnswered ?? {};
  return { ...counted('unanswered', count, 'sessions', (all) => `${all} without a timeout never got an answer`), bug };
}

export function failover({ leader: { before, after } }: RunResult, isHarm: boolean): Reading {
  if (!isHarm) return occurred('failover', false, 'none', 'the leader stayed');
  const text = before === after ? 'the leader was demoted, and promoted again' : 'it cost a failover';
  return occurred('failover', true, 'demoted', text);
}

export function staleReads({ reads }: RunResult, isHarm: boolean): Reading {
  return timed('stale-reads', reads.maxStalenessMs ?? 0, isHarm, 'readers got ever older rows');
}

export function oldLeader({ rejoin: { node, ms }, leader }: RunResult): Reading[] {
  if (node === null || node === leader.after) return [occurred('stuck', false, 'none', 'no leader was replaced')];
  const who = node === leader.before ? 'the old leader' : node;
  if (ms === null) return [{ ...broken('stuck', 'stays out', `${who} did not come back`), node }];
  const length = formatDuration(ms);
  return [{ ...occurred('stuck', false, `back in ${length}`, `${who} streamed again after ${length}`), node }];
}

/** What the steps `lead` have found of one kind. */
export function leads(kind: 'no-lead' | 'no-route' | 'stuck', { steps = [] }: RunResult, isHarm: boolean): Reading[] {
  const taken = steps.filter(({ name, outcome }) => name === 'lead' && outcome !== null);
  const said = taken.map(
    ({ node, problem, outcome }) => `${node} ${problem?.kind === 'not-tried' ? 'is' : 'is the leader:'} ${outcome}`,
  );
  if (!isHarm) return [occurred(kind, false, 'none', said.join('; '))];
  return taken.flatMap(({ problem, outcome, node: leader }): Reading[] => {
    if (problem?.kind !== kind) return [];
    const { node, logLine, setting, sign, text = `${node} did not follow ${leader}` } = problem;
    const reading = {
      'no-lead': { ...broken(kind, 'refused', `${node} did not get the primary role`), reason: outcome ?? undefined },
      'no-route': broken(kind, 'unavailable', `clients were not served while ${node} was the leader`),
      stuck: broken(kind, 'stays out', text),
    }[kind];
    return [{ ...reading, node, logLine, setting, sign }];
  });
}

/** A clause that fits a heading. The check's own sentences are the measure's `reason`. */
export function describeFailedCheck(name: string): string {
  return findDefinition(name)?.failureSummary ?? `the check ${name} failed`;
}

export function noFailedCheck({ consumers }: RunResult): Reading {
  const copy = consumers?.find(({ missed }) => missed === 0);
  const text = `no check failed${copy ? `, and the consumer missed none of ${copy.rows} rows` : ''}`;
  return occurred('failed-check', false, 'passes', text);
}

/** What a twin shows that has not become one cluster. */
export function unformed({ primaries, problems }: NoCluster): Reading[] {
  const all = problems.map(({ text, ...where }) => ({ ...broken('no-cluster', 'does not form', text), ...where }));
  const [first = broken('no-cluster', 'does not form', 'the nodes formed no cluster'), ...others] = all;
  if (primaries.length < 2) return [first, ...others];
  const text = `${primaries.join(' and ')} were primaries at the same time`;
  return [{ ...first, kind: 'split-brain', short: `${primaries.length} primaries`, text }, first, ...others];
}
