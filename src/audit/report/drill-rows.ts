import type { HarmKind } from '../../verdict/hazards/harms.js';
import { allDrills, type AuditResult, type DrillOutcome, type Measure } from '../result.js';

/** A drill that has run, as the chart and the table show it. */
export interface DrillRow {
  drill: DrillOutcome;
  /** What the same drill measured after the runbook, or on the last game day. */
  compared: readonly Measure[] | undefined;
}

/** The drills that have run, the gravest first. */
export function drillRows(result: AuditResult): DrillRow[] {
  const others = result.record ? result.record.last?.drills : result.runbook?.repeated;
  return allDrills(result)
    .filter(({ run }) => run !== null)
    .toSorted((a, b) => rankOf(a) - rankOf(b) || outageMsOf(b) - outageMsOf(a))
    .map((drill) => ({
      drill,
      compared: others?.find(({ name, measures }) => name === drill.name && measures.length > 0)?.measures,
    }));
}

export function nameOfComparison({ record }: AuditResult): string {
  return record ? 'last game day' : 'after the runbook';
}

/** The largest harm of a kind in any run of a drill, or else what its last run measured. Undefined where in doubt. */
export function measureOf(measures: readonly Measure[], kind: HarmKind): Measure | undefined {
  const sure = measures.filter((one) => one.kind === kind && one.doubt === undefined);
  return sure.toSorted((a, b) => Number(b.isHarm) - Number(a.isHarm) || b.value - a.value)[0];
}

export function missesObjective({ measures }: DrillOutcome): boolean {
  return measures.some(({ misses }) => misses !== undefined);
}

function rankOf(drill: DrillOutcome): number {
  if (missesObjective(drill)) return 0;
  if (drill.state !== 'passed') return drill.state === 'harm' ? 1 : 2;
  return drill.measures.some(({ isForced }) => isForced) ? 4 : 3;
}

function outageMsOf({ measures }: DrillOutcome): number {
  const outage = measureOf(measures, 'outage');
  return outage?.worstMs ?? outage?.value ?? 0;
}
