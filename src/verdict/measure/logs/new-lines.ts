import { USUAL_SHAPES } from '../../../cluster/components/usual-shapes.js';
import { fingerprintDecision } from '../../../history/decision.js';
import type { Facts } from '../events/facts.js';
import { findMostFrequent } from '../../../core/most-frequent.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { listLogged, mergeRepeats, type Logged } from './quotes.js';

/** A shape that no node logged while the cluster was steady, with its repeats on one node. */
export interface NewLine extends Logged {
  /** The time of each repeat. */
  timesMs: number[];
  /** 1 if no healthy failover has the shape, and about 0.1 if all have it. */
  rarity: number;
  /** Some healthy run has its shape or its subject, and it did not go on for much longer than there. */
  isUsual: boolean;
}

/** A line with a higher rarity is in at most one of eight healthy failovers. */
export const RARE = 0.5;

/** Every standby logs these while there is no primary. */
export const LACKS_PRIMARY =
  /the primary server|to primary|WAL stream|walreceiver|working with (leader|primary|master)/;

/** A row of the table of what healthy runs log. */
export interface UsualShape {
  shape: string;
  share: number;
  longestMs: number;
}

export const USUAL_ROWS = USUAL_SHAPES.map((row): UsualShape => {
  const [percent, seconds, ...words] = row.split(' ');
  return { shape: words.join(' '), share: Number(percent) / 100, longestMs: 1000 * Number(seconds) };
});
const USUAL = new Map(USUAL_ROWS.map((row) => [row.shape, row]));
const USUAL_SUBJECTS = new Set(USUAL_ROWS.map(({ shape }) => findSubject(shape)));
/** A standby finds the end of its WAL by any of these, depending on where in a page it is (xlogreader.c). */
const END_OF_WAL = /^(?:invalid magic number 0000|unexpected pageaddr|record with incorrect prev-link) /;
const USUAL_END_OF_WAL = 'invalid record length at #: expected at least #, got #';
/** A new reason after a usual subject, as in "could not connect to the primary server: …", counts as this share. */
const SHARE_OF_SUBJECT = 0.06;
/** What the cluster logged on its way to the steady state counts as seen in this share of healthy failovers. */
const SHARE_OF_START = 0.5;
/** A usual line counts as almost rare if it goes on for twice as long as in any healthy failover, and for this much more. */
const LASTING_MS = 10_000;

/** From the first step, also one that changes nothing, to the end of the load. */
export function findStepsTime({ steps, firstFaultMs, load }: Facts): Interval {
  const fromMs = Math.min(firstFaultMs ?? Infinity, steps[0]?.t ?? Infinity);
  return { fromMs: fromMs === Infinity ? load.fromMs : fromMs, toMs: load.toMs };
}

/** What is new in the logs within a time, in the order of its first occurrence. */
export function listNewLines(facts: Facts, { fromMs, toMs }: Interval): NewLine[] {
  const all = listLogged(facts);
  const firstStepMs = findStepsTime(facts).fromMs;
  const earlier = all.filter((one) => one.fromMs < firstStepMs);
  const steady = new Set(earlier.filter((one) => one.fromMs >= facts.load.fromMs).map(({ shape }) => shape));
  const ofStart = new Set(earlier.map(({ shape }) => shape));
  // A line that is masked as a whole tells nothing.
  const fresh = all.filter(
    (one) => one.fromMs >= fromMs && one.fromMs <= toMs && !steady.has(one.shape) && !/^\[\w+\]$/.test(one.message),
  );
  return [...Map.groupBy(fresh, ({ node, shape }) => `${node} ${shape}`).values()].map((same) => {
    const repeats = listRepeats(same);
    const line = repeats.reduce(mergeRepeats);
    return { ...line, timesMs: repeats.map(({ fromMs: ms }) => ms), ...rateRarity(line, ofStart) };
  });
}

/** Lines of one shape can be about different members. Only those about the most frequent one count as its repeats. */
function listRepeats(same: readonly Logged[]): Logged[] {
  const most = findMostFrequent(same, ({ message }) => fingerprintDecision(message));
  return most.length > 1 ? most : same.slice(0, 1);
}

function rateRarity(line: Logged, ofStart: ReadonlySet<string>): Pick<NewLine, 'rarity' | 'isUsual'> {
  const usual = USUAL.get(END_OF_WAL.test(line.message) ? USUAL_END_OF_WAL : line.shape);
  const lasts = durationOf(line) > 2 * (usual?.longestMs ?? 0) + LASTING_MS;
  const ofSubject = !lasts && USUAL_SUBJECTS.has(findSubject(line.shape)) ? SHARE_OF_SUBJECT : 0;
  const share = Math.max(usual?.share ?? ofSubject, ofStart.has(line.shape) ? SHARE_OF_START : 0);
  return { rarity: Math.max(1 / (1 + 8 * share), lasts ? RARE : 0), isUsual: share > 0 && !lasts };
}

function findSubject(shape: string): string {
  return shape.replace(/(?<=.{20}): .*/, '');
}
