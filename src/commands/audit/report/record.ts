import { coded, type Block, type Section } from '../../../verdict/report/document/model.js';
import type { HarmKind } from '../../../verdict/rules/rule.js';
import { allDrills, type AuditResult, type DrillOutcome, type DrillRecord } from '../result.js';
import { DRILL_TONES, formatDay, linkToRun, linkToRuns, sentence } from './words.js';
import { formatCount } from '../../../verdict/report/format.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { differencesSection } from '../../../verdict/report/differences.js';

/** What makes the page of drills on a real cluster a record. An audit has none of it. */
export function recordSections(result: AuditResult): Block {
  const { record } = result;
  if (!record) return false;
  const { settings, nestedSettings, way, leftOut } = record;
  const values = Object.entries({ ...settings, ...nestedSettings }).map(
    ([name, value]) => `\`${name}: ${[value].flat().join('; ')}\``,
  );
  const reasons = leftOut.map(({ name, reason }) => coded(`${name}: ${reason}`));
  const rows = [
    ['Leader', describeLeader(record)],
    ['Load', way.map(sentence).join(' ')],
    ['Settings', coded(values.join(' · '))],
  ] as const;
  return [
    differencesSection(record),
    { id: 'drills', title: 'Each drill against the objectives', blocks: table(allDrills(result), record) },
    { id: 'left-out', title: 'Left out', blocks: { list: reasons } },
    { id: 'state', title: "What the plan said of the cluster's state", blocks: stakeBlocks(record.state ?? []) },
    sinceLast(record),
    { id: 'in-force', title: 'In force during the drills', blocks: { rows } },
  ];
}

/** What drills can do to the cluster's state, by the drills that can do it. */
export function stakeBlocks(stakes: NonNullable<DrillRecord['state']>): Block {
  const line = ({ text, consent, lacksConsent }: (typeof stakes)[number]): string =>
    consent === undefined ? text : `${text} ${lacksConsent ? 'Needs consent' : 'Accepted'}: ${consent}`;
  return [...grouped(stakes, ({ drills }) => drills.join(', '))].map(([drills, same]) => [
    `In ${drills}:`,
    { list: same.map(line) },
  ]);
}

/** For the terminal's short form. */
export function describeRecord(record: DrillRecord): string {
  const { leftOut, last } = record;
  const changes = last && (last.changes.length === 0 ? 'No change' : formatCount(last.changes.length, 'change'));
  return [
    describeLeader(record),
    leftOut.length > 0 && `Left out: ${leftOut.map(({ name }) => name).join(', ')}.`,
    last && `${changes} since the game day of ${formatDay(last.startedAt)}.`,
  ]
    .filter(Boolean)
    .join(' ');
}

function describeLeader({ leader: { before, after, whyNotBack } }: DrillRecord): string {
  if (after === null) return `${before} led before the drills. Another member may lead now.`;
  if (after === before) return `${before} leads again.`;
  return `${after} leads now, and ${before} led before. ${whyNotBack ?? 'The lead was not handed back.'}`;
}

function sinceLast({ last }: DrillRecord): Section {
  if (!last)
    return {
      id: 'since',
      title: 'Since the last game day',
      blocks: 'This folder has no earlier game day of the cluster.',
    };
  const { startedAt, report, changes, lacksNestedSettings } = last;
  const blocks = [
    changes.length > 0 ? { list: changes } : 'No result, version or recorded setting has changed.',
    lacksNestedSettings === true && 'That game day recorded no nested settings, such as the parameters of PostgreSQL.',
  ];
  return { id: 'since', title: ['Since the game day of ', linkToRun(formatDay(startedAt), report)], blocks };
}

const COLUMNS: readonly [title: string, kinds: readonly HarmKind[]][] = [
  ['writes down', ['outage', 'hang', 'unanswered', 'misroutes', 'no-route']],
  ['lost', ['loss']],
  ['on a second primary', ['split-brain']],
  ['the cluster afterwards', ['stuck', 'no-lead', 'failed-check']],
];

function table(drills: readonly DrillOutcome[], { last }: DrillRecord): Block {
  const unbroken = ['drill', ''].map((title) => ({ title, whole: true }));
  const columns = [...unbroken, ...COLUMNS.map(([title]) => title), 'down last time'];
  const cells = drills.map((drill) => [
    linkToRuns(drill),
    { text: drill.state, tone: DRILL_TONES[drill.state] ?? 'inconclusive' },
    ...COLUMNS.map(([, kinds]) => cellOf(drill, kinds)),
    last ? (last.outages[drill.name] ?? '') : (false as const),
  ]);
  const open = drills.filter(({ reason }) => reason !== undefined);
  return [{ columns, cells }, { list: open.map((one) => coded(`${one.name}: ${one.reason}`)) }];
}

/** The harm, or else the first measure. */
function cellOf({ measures }: DrillOutcome, kinds: readonly HarmKind[]): Block {
  const own = kinds.flatMap((kind) => measures.filter((one) => one.kind === kind));
  const harm = own.find(({ isHarm, doubt }) => isHarm && doubt === undefined);
  const [first] = own;
  if (harm) {
    const beside = first?.kind === 'outage' && first.doubt === undefined ? `${first.short}; ` : '';
    const text = harm.kind === kinds[0] ? harm.short : beside + harm.text;
    return { text, tone: harm.misses ? 'fail' : 'inconclusive' };
  }
  if (own.some(({ doubt }) => doubt !== undefined)) return { text: 'unknown', tone: 'inconclusive' };
  if (kinds.includes('stuck')) return first?.node !== undefined ? `whole, ${first.short}` : first ? 'whole' : '';
  return first && first.kind === kinds[0] ? first.short : '';
}
