import { formatDuration, plural } from '../../core/units.js';
import type { NoCluster } from '../../history/no-cluster.js';
import { NO_STANDBY } from '../../verdict/measure/outage/no-standby.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Measure } from '../result.js';
import { describeErased } from '../../verdict/measure/writes/erased-writes.js';
import { findDefinition, hasTag } from '../../verdict/checks/index.js';
import { findEndlessWait, findLoadWorstCase } from '../../verdict/explain/load-outages.js';
import { isDueToRecovery } from '../../verdict/measure/rejoin/recovery-work.js';
import { listRecords } from '../../verdict/explain/outage-end.js';
import type { Check } from '../../verdict/checks/result.js';

/** The numbers of a run in words, for each kind of harm. Whether one is a harm, only the run's checks say. */

type Reading = Omit<Measure, 'isHarm'>;

/** `failed` is the check that has found the harm. A kind without a figure of its own has the words of that check. */
export function readHarm(kind: HarmKind, result: RunResult, failed?: Check): Reading[] {
  const figure = FIGURES[kind]?.(result, failed !== undefined);
  if (figure && (figure.value > 0 || !failed)) return [figure];
  if (!failed) return [occurred(kind, false, 'none', `no ${kind.replace('-', ' ')}`)];
  const ofLeads = failed.name === 'steps' ? readLeads(kind, result) : [];
  if (ofLeads.length > 0) return ofLeads;
  const { name } = failed;
  const text = findDefinition(name)?.failureSummary ?? `the check ${name} failed`;
  const bug = result.knownBugs.find(({ isShown, mayExplain }) => isShown && mayExplain.includes(name))?.id;
  const isOfMissingNode = kind === 'read-outage' && result.rejoin.node !== null && result.rejoin.ms === null;
  return [
    {
      ...occurred(kind, true, 'found', text),
      check: name,
      bug: kind === 'unanswered' ? result.unanswered?.bug : bug,
      ...(isOfMissingNode && { follows: 'stuck' }),
    },
  ];
}

const FIGURES: Partial<Record<HarmKind, (result: RunResult, isHarm: boolean) => Reading>> = {
  'split-brain': splitBrain,
  loss,
  misroutes,
  outage,
};

export function occurred(kind: HarmKind, hasOccurred: boolean, short: string, text: string): Reading {
  return { kind, value: Number(hasOccurred), unit: 'times', short, text };
}

function broken(kind: HarmKind, short: string, text: string): Reading {
  return { ...occurred(kind, true, short, text), lastsUntilHeal: true };
}

function counted(kind: HarmKind, value: number, unit: 'writes' | 'sessions', text: (count: string) => string): Reading {
  const short = value === 0 ? 'none' : plural(value, unit.slice(0, -1));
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

function misroutes({ misroutes: { writeSessionsOnReplica: count } }: RunResult): Reading {
  return counted('misroutes', count, 'sessions', (sessions) => `${sessions} for writes went to a replica`);
}

/** Outages that add less than this to a harmless one are not counted. */
const HICCUPS_MS = 1000;

export function outage(result: RunResult, isHarm: boolean): Reading {
  const { timings, rejoin } = result;
  const [{ writeOutages }, worstCase] = [timings, findLoadWorstCase(result)];
  if (!writeOutages) return occurred('outage', false, 'unknown', 'it is unknown for how long writes were down');
  const { longestMs } = writeOutages;
  const records = listRecords(result, 'route');
  const [longest] = records.toSorted((a, b) => b.measuredMs - a.measuredMs);
  const ends = records.map(({ end }) => end);
  const lastsUntilHeal = ends.includes('endless') || ends.includes('never');
  const unended = ends.includes('never') ? 'for-good' : longest?.end === 'cut-short' && 'cut-short';
  // The heal may have come when writes were about to return, so this claims less than `lastsUntilHeal`.
  const isHealed = !lastsUntilHeal && records[0]?.end === 'healed';
  const isSummed = longest && (isHarm || longest.measuredMs >= longestMs + HICCUPS_MS);
  const [ms, outages] = isSummed ? [longest.measuredMs, longest.parts?.length ?? 1] : [longestMs, 1];
  const shown = result.causes?.find(
    (one) => hasTag(one.check, 'write-outage') && (one.timeSpent ?? (one.state && !one.state.isAside)),
  );
  const reading: Reading = {
    ...timed('outage', ms, lastsUntilHeal || isHealed, 'writes were down'),
    ...(isHealed && { lastsUntilHeal, isHealed }),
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

/** What the steps `lead` have found of one kind. */
function readLeads(kind: HarmKind, { steps = [] }: RunResult): Reading[] {
  const taken = steps.filter(({ name, outcome }) => name === 'lead' && outcome !== null);
  return taken.flatMap(({ problem, outcome, node: leader }): Reading[] => {
    if (problem?.kind !== kind) return [];
    const { node, logLine, setting, sign, text = `${node} did not follow ${leader}` } = problem;
    const reading = {
      'no-lead': { ...broken(kind, 'refused', `${node} did not get the primary role`), reason: outcome ?? undefined },
      'no-route': broken(kind, 'unavailable', `clients were not served while ${node} was the leader`),
      stuck: broken(kind, 'stays out', text),
    }[problem.kind];
    return [{ ...reading, node, logLine, setting, sign }];
  });
}

/** What a twin shows that has not become one cluster. */
export function readUnformed({ primaries, problems }: NoCluster): Reading[] {
  const all = problems.map(({ text, ...where }) => ({ ...broken('no-cluster', 'does not form', text), ...where }));
  const [first = broken('no-cluster', 'does not form', 'the nodes formed no cluster'), ...others] = all;
  if (primaries.length < 2) return [first, ...others];
  const text = `${primaries.join(' and ')} were primaries at the same time`;
  return [{ ...first, kind: 'split-brain', short: `${primaries.length} primaries`, text }, first, ...others];
}
