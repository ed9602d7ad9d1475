import { coded, type Block } from '../../verdict/report/document/model.js';
import type { AuditResult, DrillRecord } from '../result.js';
import { sentence } from '../../core/words.js';
import { linkToRun } from './words.js';
import { plural } from '../../core/units.js';
import { formatDate } from '../../verdict/report/format.js';

/** What makes the page of drills on a real cluster a record. An audit has none of it. */
export function recordSections(result: AuditResult): Block {
  const { record } = result;
  if (!record) return false;
  const { settings, nestedSettings, way, differences } = record;
  const values = Object.entries({ ...settings, ...nestedSettings }).map(
    ([name, value]) => `\`${name}: ${[value].flat().join('; ')}\``,
  );
  const rows = [
    ['Leader', describeLeader(record)],
    ['State', differences?.length === 0 && 'The recorded state of the cluster is the same after the drills.'],
    ['Load', way.map((text) => sentence(text)).join(' ')],
    ['Settings', coded(values.join(' · '))],
  ] as const;
  return [
    {
      id: 'state',
      title: "What the plan said of the cluster's state",
      blocks: stakeBlocks(record.state ?? [], result.drills, record.leftOut),
    },
    sinceLast(record),
    { id: 'in-force', title: 'In force during the drills', foldedIn: ['html'], blocks: { rows } },
  ];
}

/** What drills can do to the cluster's state, by the drills that can do it. */
export function stakeBlocks(
  stakes: NonNullable<DrillRecord['state']>,
  planned: readonly { name: string }[],
  leftOut: DrillRecord['leftOut'],
): Block {
  const refused = leftOut.filter(({ name }) => stakes.some(({ drills }) => drills.includes(name)));
  const all = [...new Set([...planned, ...refused].map(({ name }) => name))];
  const line = ({ text, consent, lacksConsent }: (typeof stakes)[number]): string =>
    consent === undefined ? text : `${text} ${lacksConsent ? 'Needs consent' : 'Accepted'}: ${consent}`;
  return [...Map.groupBy(stakes, ({ drills }) => describeDrills(drills, all))].map(([drills, same]) => [
    `In ${drills}:`,
    { list: same.map(line) },
  ]);
}

/** Names these drills, or the others where that is shorter. */
function describeDrills(drills: readonly string[], all: readonly string[]): string {
  const others = all.filter((name) => !drills.includes(name));
  if (drills.length <= others.length + 1) return drills.join(', ');
  return others.length === 0 ? 'all drills' : `all drills but ${others.join(', ')}`;
}

/** For the terminal's short form. */
export function describeRecord(record: DrillRecord): string {
  const { last } = record;
  const changes = last && (last.changes.length === 0 ? 'No change' : plural(last.changes.length, 'change'));
  return [describeLeader(record), last && `${changes} since the game day of ${formatDate(last.startedAt)}.`]
    .filter(Boolean)
    .join(' ');
}

function describeLeader({ leader: { before, after, whyNotBack } }: DrillRecord): string {
  if (after === null) return `${before} was the leader before the drills. Another member may be the leader now.`;
  if (after === before) return `${before} is the leader again.`;
  return `${after} is the leader now, and ${before} was before the drills. ${whyNotBack ?? 'The primary role was not switched back.'}`;
}

function sinceLast({ last }: DrillRecord): Block {
  if (!last) return false;
  const { startedAt, report, changes, lacksNestedSettings } = last;
  const blocks = [
    changes.length > 0 ? { list: changes } : 'No result, version or recorded setting has changed.',
    lacksNestedSettings === true && 'That game day recorded no nested settings, such as the parameters of PostgreSQL.',
  ];
  return { id: 'since', title: ['Since the game day of ', linkToRun(formatDate(startedAt), report)], blocks };
}
