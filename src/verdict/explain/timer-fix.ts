import type { ProgramSetting } from '../../cluster/components/bound.js';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { formatSetPair } from '../../cluster/components/patroni/further-settings.js';
import type { Edit } from '../../cluster/source/edit.js';
import { formatBound, formatDuration } from '../../core/units.js';
import { formatList, sentence } from '../../core/words.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import { findSettingLines, type FixAdvice } from '../../scenario/file/files-say.js';
import { promisesOf } from '../hazards/promises.js';
import type { Analysis } from '../measure/analysis.js';
import { configurationOfRun } from '../measure/cluster/configuration.js';
import { adviseOnTimers, findWorstMs, roundUpRtoMs, type TimedOutage, type TimerAdvice } from '../model/adviser.js';
import { failOverOnCrash, joinChanges, type TimedCluster } from '../model/timer-changes.js';
import { checkFix } from './check-fix.js';
import { timeCrashFailover } from './timed-outages.js';

/** The adviser's answer for the outages of a run, as a fix. */

/** A failover's own work takes no longer. Beyond that, the timers are not what keeps the limit out of reach. */
const USUAL_WORK_MS = 5000;
const NAMED_REMAINING = 3;

/** Returns the fix for outages that miss a limit. Undefined if timers neither meet it nor are the reason for the miss. */
export function findTimerFix(
  outages: readonly TimedOutage[],
  limitMs: number,
  analysis: Analysis,
): FixAdvice | undefined {
  const cluster = findCluster(analysis);
  const nowMs = Math.max(...outages.map(findWorstMs));
  if (!cluster || nowMs <= limitMs) return undefined;
  const harmless = adviseOnTimers(outages, limitMs, cluster);
  const advice = harmless.isEnough ? harmless : (adviseFailover(outages, limitMs, cluster, analysis) ?? harmless);
  const isOfTimers = outages.every(({ restMs }) => restMs <= USUAL_WORK_MS) && advice.remaining.length > 0;
  if (!advice.isEnough && !isOfTimers) return undefined;
  const fix = describeAdvice(advice, nowMs, analysis);
  const isNeedless = advice.changes.length > 0 && !fix.edits;
  if (advice.isEnough || isNeedless) return fix;
  const rtoMs = analysis.scenario.userOptions?.rtoMs === limitMs ? roundUpRtoMs(advice.worstMs) : undefined;
  const named = advice.remaining.slice(0, NAMED_REMAINING).map(({ of, ms }) => `${formatDuration(ms)} for ${of}`);
  const remains = `No safe timers meet your limit. What remains is mostly ${formatList(named)}.`;
  const raise = rtoMs ? [`Raise your RTO to ${formatBound(rtoMs)}.`] : [];
  return { ...fix, changes: [...fix.changes, [remains, ...raise].join(' ')], ...(rtoMs && { rtoMs }) };
}

/** Returns the changes that shorten these outages most, for a run that has no limit. */
export function findQuickestTimers(outages: readonly TimedOutage[], analysis: Analysis): FixAdvice | undefined {
  const cluster = findCluster(analysis);
  const advice = cluster && adviseOnTimers(outages, 0, cluster);
  return advice?.changes.length ? describeAdvice(advice, Math.max(...outages.map(findWorstMs)), analysis) : undefined;
}

function findCluster({
  facts: { config, start, patroniNodes },
  scenario,
  routeOutages,
}: Analysis): TimedCluster | undefined {
  if (!config || !start) return undefined;
  const { model } = recordedDcs(start.nodes);
  return {
    config,
    dcs: model,
    patroniVersion: start.versions.patroni,
    dcsElectionMs: scenario.filesSay?.timers?.dcsElectionMs ?? model.timing.election?.(config.dcs),
    isProxyOurs: hasAddedProxy(scenario.stack),
    hasLostOnlyStandby:
      patroniNodes.length === 2 &&
      routeOutages[0].records.some(({ timers }) => timers.some(({ name }) => name === 'standby-key')),
  };
}

/** The last resort, for a crash recovery that alone misses the limit. */
function adviseFailover(
  outages: readonly TimedOutage[],
  limitMs: number,
  cluster: TimedCluster,
  analysis: Analysis,
): TimerAdvice | undefined {
  const { predictions, facts, scenario } = analysis;
  const configuration = configurationOfRun(analysis);
  if (predictions?.mode !== 'crash-in-place' || !configuration || cluster.config.patroni.primaryStartTimeoutMs === 0)
    return undefined;
  const { failsOver, writesWithoutNode, keepsWrites } = promisesOf(configuration);
  // A changed setting would keep the next leader from starting too.
  const wasChanged = facts.steps.some(({ name }) => name === 'configure');
  const mustStay = !scenario.isBuiltIn && scenario.expect.leader === 'stays';
  const isSlowToRecover = outages.some(({ restMs }) => restMs > USUAL_WORK_MS);
  if (!isSlowToRecover || !failsOver || !writesWithoutNode || wasChanged || mustStay) return undefined;
  const failovers = outages.map(({ config }) => timeCrashFailover(config, analysis));
  const advice = adviseOnTimers(failovers, limitMs, cluster);
  return advice.isEnough ? { ...advice, changes: [...advice.changes, failOverOnCrash(keepsWrites)] } : undefined;
}

function describeAdvice({ changes, worstMs }: TimerAdvice, nowMs: number, { scenario }: Analysis): FixAdvice {
  const { filesSay, stack } = scenario;
  const { edits: all, cost, preconditions } = joinChanges(changes);
  const rule = changes.some(({ name }) => name === 'fail-over') ? 'slow-crash-recovery' : 'slow-failover';
  const { isNeeded, edits, notes, set: ofFiles } = checkFix({ rule, edits: all }, filesSay?.differences);
  const listTexts = (wanted: string): string[] =>
    preconditions.flatMap(({ text, state }) => (state === wanted ? text : []));
  const dynamic = edits.filter((edit) => edit.of === 'dynamic');
  const set = stack.project ? [] : all.filter((edit) => edit.of === 'dynamic').map(formatSetPair);
  const gain = `Writes are then down for ${formatDuration(worstMs)} at worst, instead of ${formatDuration(nowMs)}.`;
  const manual = `docs/reference/rules.md#${rule}`;
  const outage = { nowMs, worstMs };
  if (changes.length === 0) return { changes: [], outage, manual };
  if (!isNeeded) return { changes: notes, set: ofFiles, manual };
  return {
    changes: [...describeChanges(edits, scenario), gain, ...notes],
    edits,
    outage,
    checkFirst: listTexts('unverified'),
    caveats: listTexts('caveat'),
    cost,
    set,
    ...(set.length < all.length && { needsEdit: true }),
    apply: [
      ...(edits.some(({ of }) => of === 'proxy') ? ['Reload HAProxy.'] : []),
      ...(dynamic.length > 0
        ? (filesSay?.timers?.apply ?? ['Change a running cluster with `patronictl edit-config`.'])
        : []),
    ],
    manual,
  };
}

/** One sentence for each program. Patroni comes last, since its shorter timers can need the DCS's. */
function describeChanges(edits: readonly Edit[], { filesSay }: Analysis['scenario']): string[] {
  const addLines = (text: string, settings: readonly ProgramSetting[]): string => {
    const lines = [...new Set(settings.flatMap((one) => findSettingLines(filesSay, one)))];
    return sentence(lines.length > 0 ? `${text} (${formatList(lines)})` : text);
  };
  const ofHand = edits.flatMap((edit) =>
    edit.of === 'hand' ? addLines(edit.value, edit.setting ? [edit.setting] : []) : [],
  );
  const options = edits.filter((edit) => edit.of === 'proxy');
  const ofProxy = addLines(
    `give each server of HAProxy's port for writes \`${options.map(({ option, value }) => `${option} ${value}`).join(' ')}\``,
    options.map(({ option }) => ({ program: 'HAProxy', name: option })),
  );
  const values = edits.flatMap((edit) => {
    if (edit.of !== 'dynamic') return [];
    const name = edit.path.join('.');
    const { place: usual = "in Patroni's dynamic configuration", keys } = filesSay?.timers ?? {};
    const { key = name, place = usual } = keys?.[name] ?? {};
    return { place, text: `\`${key}: ${edit.value}\`` };
  });
  const ofPatroni = [...Map.groupBy(values, ({ place }) => place)].map(
    ([place, same]) => `Set ${formatList(same.map(({ text }) => text))} ${place}.`,
  );
  return [...ofHand, ...(options.length > 0 ? [ofProxy] : []), ...ofPatroni];
}
