import { MB } from '../../../core/size.js';
import { formatBytes } from '../../../core/units.js';
import { findCheck } from '../../checks/index.js';
import type { RunResult } from '../../explain/run-result.js';
import { describeAmcheck } from '../../measure/rejoin/amcheck.js';
import { formatBackgroundRate } from '../../measure/rejoin/background-rate.js';
import { WORK_LABELS, type RecoveryWork } from '../../model/recovery-work.js';
import type { Measurement } from '../document/model.js';
import { duration } from '../format.js';

type Work = Pick<RecoveryWork, 'bytes' | 'ms'>;

const TEST_LOAD_NAMES: ReadonlyMap<string, string> = new Map([
  ['write outage', 'test write outage'],
  ['lost writes', 'lost test writes'],
  ['failed writes', 'failed test writes'],
  ['duplicated writes', 'duplicated test writes'],
  ['unexpected writes', 'unexpected test writes'],
  ['reads', 'test reads'],
  ['stale reads', 'stale test reads'],
]);

/** Beside a load of the user's, a row that counts our own writes or reads says so in its name. */
export function nameTestLoad(row: Measurement): Measurement {
  return { ...row, name: TEST_LOAD_NAMES.get(row.name) ?? row.name };
}

/** The size, the user's load, the steps of recovery that depend on them, and amcheck. Empty if the run asked for none. */
export function listDataRows({ data, dataOptions, checks }: RunResult): Measurement[] {
  if (!data || dataOptions === undefined) return [];
  const { databaseBytes, background, work, amcheck = [] } = data;
  const steps = [...Map.groupBy(work.filter(isSubstantial), ({ kind }) => kind)].flatMap(([kind, all]) => {
    const longest = pickLongest(all);
    const among = all.length > 1 ? `; the longest of ${all.length}` : '';
    return longest ? { name: WORK_LABELS[kind], text: `${formatWork(longest)}, on ${longest.node}${among}` } : [];
  });
  const check = findCheck(checks, 'amcheck');
  return [
    { name: 'data', text: formatBytes(databaseBytes) },
    ...(background ? [{ name: 'your load', text: `${formatBackgroundRate(background)} before the fault` }] : []),
    ...steps,
    ...amcheck.map((one): Measurement => {
      const open = check && !check.isNote ? 'inconclusive' : undefined;
      const verdict = one.damaged.length > 0 ? 'fail' : one.unchecked === undefined ? 'pass' : open;
      return { name: 'amcheck', verdict, text: describeAmcheck(one) };
    }),
  ];
}

/** Leaves out a step that had next to nothing to do. The report's table has all. */
export function isSubstantial({ bytes, ms }: Work): boolean {
  return bytes === null ? (ms ?? Infinity) >= 1000 : bytes >= MB;
}

/** A step that did not end counts as the longest. */
export function pickLongest<One extends Work>(all: readonly One[]): One | undefined {
  return all.toSorted((a, b) => (b.ms ?? Number.MAX_VALUE) - (a.ms ?? Number.MAX_VALUE))[0];
}

/** "458.0 MB in 13.8 s, 33.2 MB/s". */
export function formatWork({ bytes, ms }: Work): string {
  if (ms === null) return 'did not end';
  if (bytes === null) return `${duration(ms)}, size unknown`;
  const rate = ms > 0 ? `, ${formatBytes(Math.round((bytes * 1000) / ms))}/s` : '';
  return `${formatBytes(bytes)} in ${duration(ms)}${rate}`;
}
