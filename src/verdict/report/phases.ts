import type { RunResult } from '../explain/run-result.js';
import { numbers, onPage, soft, strong, type Block, type Section } from './document/model.js';
import { linkEvents, type Shown } from './evidence.js';
import { duration, MILESTONE_LABELS, PHASE_LABELS, PHASE_NAMES } from './format.js';
import { findClock, formatMoment } from './clock.js';
import { listFixRows } from './result/fixes.js';
import { describeOmittedFailovers, shownFailovers } from './shape/failovers.js';
import { milestonesSeen, phasesSeen } from './shape/milestones-and-phases.js';
import { waterfall } from './svg/waterfall.js';
import { phaseLines } from './terminal/bars.js';
import { formatLength, isOutageOpen, listHealedPhases } from './lower-bounds.js';
import type { PhaseName } from '../model/phases.js';
import type { FailoverTimings } from '../measure/results.js';
import { overlapMs } from '../../core/interval.js';
import { findLoadWorstCase } from '../explain/load-outages.js';
import { listRecords } from '../explain/outage-end.js';

/** The phases of each failover, and what shorter timers would gain. */
export function phasesSection(result: RunResult): Section {
  const failovers = forEachFailover(result, (timings) => {
    const open = { isOutageOpen: isOutageOpen(result, timings), phases: listHealedPhases(result, timings) };
    return [
      waterfall(
        timings,
        { limitMs: result.limitsMs?.writeOutage, worstMs: findWorstMs(result, timings) },
        open,
        findClock(result),
      ),
      { draw: (width, colors) => phaseLines(timings, width, colors, open.phases) },
      { only: ['markdown'], blocks: tabulatePhases(timings, open.phases) },
    ];
  });
  const blocks = [failovers, soft(describeOmittedFailovers(result)), describeQuickest(result)];
  return { id: 'anatomy', title: 'Where the time went', blocks };
}

/** The worst case that was judged, if it is that of this failover's outage. */
function findWorstMs(result: RunResult, { writeOutage }: FailoverTimings): number | undefined {
  const [record] = listRecords(result, 'route');
  return record && writeOutage && overlapMs(record, writeOutage) > 0 ? findLoadWorstCase(result)?.outageMs : undefined;
}

/** With several failovers, each has its old and new leader as a heading. */
function forEachFailover(result: RunResult, describe: (timings: FailoverTimings) => Block): Block {
  return shownFailovers(result).map(({ title, timings }) =>
    title === null ? describe(timings) : { title, blocks: describe(timings) },
  );
}

function tabulatePhases(timings: FailoverTimings, healed: readonly PhaseName[]): Block {
  const cells = phasesSeen(timings).map(({ name, measuredMs }) => [
    PHASE_NAMES[name],
    PHASE_LABELS[name],
    formatLength(measuredMs, healed.includes(name)),
  ]);
  return { columns: ['phase', '', 'measured'], cells };
}

function describeQuickest({ timings: { quickest } }: RunResult): Block {
  if (!quickest) return false;
  return {
    title: 'The shortest safe timers',
    foldedIn: ['markdown', 'terminal'],
    blocks: [{ rows: listFixRows(quickest) }],
  };
}

/** T0 … T9 of each failover, with observer and uncertainty. */
export function milestonesSection(result: RunResult, shown: Shown): Section {
  const columns = ['milestone', ...numbers('at', 'uncertainty'), { title: 'source', whole: true }];
  const blocks = forEachFailover(result, (timings) => {
    const cells = milestonesSeen(timings).map(({ name, atMs, uncertaintyMs, source, event }) => [
      { text: [strong(name), ` ${MILESTONE_LABELS[name]}`] },
      formatMoment(atMs, findClock(result)),
      duration(uncertaintyMs),
      source,
      onPage({ text: linkEvents([event], shown) }),
    ]);
    return { columns: [...columns, 'event'], cells };
  });
  return { id: 'milestones', title: 'Milestones', foldedIn: ['markdown', 'terminal'], blocks };
}
