import { exactly, type Comparison } from '../../../core/comparison.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import type { ConsumerFacts } from '../../measure/writes/consumers.js';
import { distinctNodes } from '../../measure/events/nodes.js';
import type { RowDifference } from '../../measure/writes/row-difference.js';
import { defineCheck, describeShortfall, fail, inconclusive, leaderUnread, pass, type Finding } from '../check.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { formatWhen } from '../../measure/events/fault-clock.js';

type Difference = NonNullable<ConsumerFacts['difference']>;
type Wanted = Readonly<Record<'missed' | 'doubled' | 'ahead', Comparison>>;

const SAME: Wanted = { missed: exactly(0), doubled: exactly(0), ahead: exactly(0) };

/** Whether a logical subscriber holds the rows of the final leader: each of them, once, and no others. */
export const subscriber = defineCheck({
  name: 'subscriber',
  label: 'subscriber',
  failureSummary: "the consumer's rows differed from the leader's",
  limits: {
    subscriber: { origin: 'prediction', demand: 'dropped', setsCourse: true },
  },
  rank: 60,
  tags: ['limit'],
  machineCanExplain: false,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const findings = analysis.consumers.map((consumer) => judgeOne(analysis, consumer));
    const worst = (verdict: Finding['verdict']) => findings.find((finding) => finding.verdict === verdict);
    return worst('fail') ?? worst('inconclusive') ?? findings[0] ?? null;
  },
});

function judgeOne(analysis: Analysis, consumer: ConsumerFacts): Finding {
  const wanted = analysis.scenario.expect.subscriber ?? SAME;
  const expected = `${String(wanted.missed)} missed, ${String(wanted.doubled)} doubled, ${String(wanted.ahead)} ahead`;
  const { node, read, difference, unfinished } = consumer;
  if (!read) return inconclusive(expected, '–', `${node} could not be read`);
  if (!difference) return inconclusive(expected, '–', leaderUnread(analysis));
  const measured = describeCopy(consumer, difference);
  const evidence = [read.id, ...(analysis.ledger.truth ? [analysis.ledger.truth.id] : [])];
  if (unfinished && !wanted.missed.holds(difference.missed.count)) {
    const reason = `${node} was still catching up: ${unfinished.saw}`;
    return inconclusive(expected, measured, reason, [unfinished.id, ...evidence]);
  }
  const violations = violationsOf(analysis, consumer, difference, wanted);
  if (violations.length === 0) return pass(expected, measured, evidence);
  const reason = violations.map(({ text }) => text).join('; ');
  return fail(expected, measured, reason, [...evidence, ...firstIds(violations.flatMap(({ writes }) => writes))]);
}

/** "0 missed, 0 doubled, 0 ahead of 5210 rows; at most 1.24 s behind; it had the new leader's first row after 1 s". */
function describeCopy({ read, maxLagMs, resumedMs }: ConsumerFacts, { missed, doubled, ahead }: Difference): string {
  const parts = [
    `${missed.count} missed, ${doubled} doubled, ${ahead.count} ahead of ${plural(read?.rows ?? 0, 'row')}`,
    ...(maxLagMs === null ? [] : [`at most ${formatDuration(maxLagMs)} behind`]),
    ...(resumedMs === null ? [] : [`it had the new leader's first row after ${formatDuration(resumedMs)}`]),
  ];
  return parts.join('; ');
}

interface Violation {
  text: string;
  writes: Write[];
}

function violationsOf(
  { facts }: Analysis,
  { node, stuck }: ConsumerFacts,
  { missed, doubled, ahead }: Difference,
  wanted: Wanted,
): Violation[] {
  const writesOf = (rows: RowDifference) => facts.allWrites.acks.filter((ack) => rows.has(ack));
  const found: Violation[] = [];
  const compare = (limit: Comparison, count: number, noun: string, excess: Violation): void => {
    if (!limit.holds(count)) found.push({ ...excess, text: describeShortfall(limit, { count, noun }) ?? excess.text });
  };
  const [missedWrites, aheadWrites] = [writesOf(missed), writesOf(ahead)];
  const subject = stuck === null ? node : `${node} is stuck: ${stuck}. It`;
  compare(wanted.missed, missed.count, 'missed row', {
    text: `${subject} misses ${plural(missed.count, 'row')} that the leader has${describeWrites(missedWrites, facts)}`,
    writes: missedWrites,
  });
  compare(wanted.doubled, doubled, 'doubled row', {
    text: `${node} has ${plural(doubled, 'row')} more often than the leader`,
    writes: [],
  });
  compare(wanted.ahead, ahead.count, 'surplus row', {
    text: `${node} has ${plural(ahead.count, 'row')} that the cluster lost${describeWrites(aheadWrites, facts)}`,
    writes: aheadWrites,
  });
  return found;
}

/** ", acknowledged by patroni2 1.10 s after the fault"; empty where no write that was acknowledged is among them. */
export function describeWrites(writes: readonly Write[], facts: Analysis['facts']): string {
  const [first, last] = [writes[0], writes.at(-1)];
  if (!first || !last) return '';
  const nodes = formatList(distinctNodes(writes, ({ node }) => node).sort());
  return `, acknowledged by ${nodes} ${formatWhen(facts, first.t, last.t)}`;
}
