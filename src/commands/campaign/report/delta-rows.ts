import { distinctBy } from '../../../core/distinct-by.js';
import type { Finding } from '../../../scenario/file/configuration-record.js';
import { formatConfigurationChange, formatPlaces } from '../../../verdict/report/changed-configuration.js';
import { fold, type Block, type Row, type Section } from '../../../verdict/report/document/model.js';
import { command, inReport, label, onScreen } from '../../../verdict/report/result/lines.js';
import type { CampaignResult } from '../campaign.js';
import type { Delta } from '../delta.js';
import { nameCell, nameValue } from '../names.js';
import { formatCampaign } from './command.js';

/** The report's fold has the others. */
const MOST_CHANGES = 6;

interface NamedDelta extends Delta {
  /** Its configuration; empty if it is the only one that is compared. */
  name: string;
  /** What to say if nothing has changed. */
  ifUnchanged?: string | undefined;
  /** The command that compares the same configurations in another failure. */
  formatMeasuring: (scenario: string) => string;
}

/** The campaigns of a series have the same configurations, so each delta stands once. */
function listDeltas(campaigns: readonly CampaignResult[]): NamedDelta[] {
  const all = campaigns.flatMap((campaign) => {
    const { effects, comparison } = campaign;
    const deltas = [
      ...effects.map(({ setting, to, delta }) => ({
        delta,
        name: nameValue(setting, to),
        ifUnchanged: 'stack' in campaign.matrix ? 'No setting differs between these files.' : undefined,
      })),
      ...(comparison?.cells ?? []).map(({ cell, delta }) => ({
        delta,
        name: `${nameCell({ name: cell })} since the baseline`.trim(),
        ifUnchanged: 'No setting differs from the baseline.',
      })),
    ];
    const formatMeasuring = (scenario: string): string => formatOther(campaign, scenario);
    return deltas.flatMap(({ delta, name, ifUnchanged }) =>
      delta ? { ...delta, name: deltas.length > 1 ? name : '', ifUnchanged, formatMeasuring } : [],
    );
  });
  return distinctBy(all, ({ name }) => name);
}

export function listDeltaRows(campaigns: readonly CampaignResult[]): Row[] {
  return drawDeltas(
    listDeltas(campaigns),
    campaigns.map(({ scenario }) => scenario),
  );
}

/** What was changed, and the risks that only one side has. `measured` are the scenarios that have run. */
export function drawDeltas(deltas: readonly NamedDelta[], measured: readonly string[]): Row[] {
  const listRisks = (name: string, kind: 'newRisks' | 'removedRisks'): Row[] =>
    deltas.flatMap((delta) => delta[kind].map((risk): Row => [name, drawRisk(risk, delta, measured)]));
  return [
    ['Changed', deltas.flatMap((delta) => describeChanges(delta, deltas.length === 1))],
    ...listRisks('New risk', 'newRisks'),
    ...listRisks('Risk gone', 'removedRisks'),
  ];
}

/** The user's own words stay as they are, so no `label` formats them. */
function describeChanges({ changed, name, ifUnchanged }: NamedDelta, isOnly: boolean): Block[] {
  if (changed.length === 0 && isOnly && ifUnchanged !== undefined) return [ifUnchanged];
  const shown = changed.slice(0, changed.length > MOST_CHANGES + 1 ? MOST_CHANGES : undefined);
  const more = changed.length - shown.length;
  const lead = name && `${name}: `;
  const rest = [
    onScreen(`${lead}The report has ${more} more.`),
    inReport({ text: `${lead}${more} more are below.`, anchor: 'changes' }),
  ];
  return [...shown.map((one) => lead + formatConfigurationChange(one)), more > 0 && rest];
}

function drawRisk(
  risk: Finding,
  { name, formatMeasuring, removedRisks }: NamedDelta,
  measured: readonly string[],
): Block {
  const { title, text, at, rule, scenario, audit, isAccepted, reason } = risk;
  const accepted = isAccepted && reason === undefined ? ' You have accepted it.' : '';
  const [, summary] = label('', `${name && `${name}: `}${title}: \`${rule}\`${formatPlaces(at)}.${accepted}`);
  const answer = reason !== undefined && `You have accepted it: ${reason}`;
  const description = [summary, !removedRisks.includes(risk) && [inReport(label('', text)[1]), answer]];
  if (scenario === undefined) return [description, audit !== undefined && suggest('Check it:', audit)];
  if (measured.includes(scenario)) return [description, `The runs of ${scenario} have tested it.`];
  return [description, suggest('Measure it:', formatMeasuring(scenario))];
}

function suggest(lead: string, line: string): Block {
  return [onScreen([lead, command(line)]), inReport({ text: [`${lead} `, { text: line, style: 'code' }] })];
}

/** The same configurations in another failure. The limits were meant for this one. */
function formatOther(campaign: CampaignResult, scenario: string): string {
  const userOptions = { ...campaign.userOptions, rtoMs: undefined, rpoMs: undefined };
  return formatCampaign({ ...campaign, userOptions }, scenario);
}

export function tabulateChanges(campaigns: readonly CampaignResult[]): Section {
  return fold(tabulateDeltas(listDeltas(campaigns)));
}

/** Each change with all of its lines. */
export function tabulateDeltas(deltas: readonly Pick<NamedDelta, 'name' | 'changed'>[]): Section {
  const cells = deltas.flatMap(({ name, changed }) =>
    changed.map((one) => [name !== '' && name, formatConfigurationChange({ ...one, at: [] }), one.at.join(', ')]),
  );
  return { id: 'changes', title: 'All changed lines', blocks: { columns: ['with', 'change', 'lines'], cells } };
}
