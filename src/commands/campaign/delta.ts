import { distinctBy } from '../../core/distinct-by.js';
import type { Finding } from '../../scenario/file/configuration-record.js';
import { formatObjective } from '../../scenario/file/user-options.js';
import { listConfigurationChanges, type ComparedConfiguration } from '../../verdict/report/changed-configuration.js';
import { mergeChanges, type ConfigurationChange } from '../../verdict/report/changed-lines.js';
import type { Campaign, Cell } from './campaign.js';

/** What tells a configuration from the one that it is compared with, apart from the measurements. */
export interface Delta {
  changed: ConfigurationChange[];
  /** The findings of the rules that only it has, and those that only the other one has. */
  newRisks: Finding[];
  removedRisks: Finding[];
}

/** The delta of a value of the matrix, over all pairs of cells that differ only in it. */
export function findMatrixDelta(pairs: readonly { before: Cell; after: Cell }[]): Delta {
  // The heading has the value of the matrix itself.
  const omitChosen = ({ settings, chosen, configuration }: Cell): ComparedConfiguration => ({
    configuration,
    settings: Object.fromEntries(Object.entries(settings).filter(([name]) => !(name in chosen))),
  });
  const changed = pairs.flatMap(({ before, after }) => listConfigurationChanges(omitChosen(before), omitChosen(after)));
  return {
    changed: mergeChanges(changed),
    newRisks: keepDistinct(pairs.flatMap(({ before, after }) => listOwnFindings(after, before))),
    removedRisks: keepDistinct(pairs.flatMap(({ before, after }) => listOwnFindings(before, after))),
  };
}

/** The delta of a cell against its counterpart in a baseline. */
export function findBaselineDelta([baseline, before]: [Campaign, Cell], [campaign, after]: [Campaign, Cell]): Delta {
  const areRecorded = before.configuration !== undefined && after.configuration !== undefined;
  const delta = findDelta(describeSide(baseline, before), describeSide(campaign, after), areRecorded);
  // Without a change, another finding can only come from another release of the rules.
  return delta.changed.length === 0 ? { changed: [], newRisks: [], removedRisks: [] } : delta;
}

/** `isSameRelease` is that of `listConfigurationChanges`. */
export function findDelta(before: ComparedConfiguration, after: ComparedConfiguration, isSameRelease = true): Delta {
  const changed = listConfigurationChanges(before, after, isSameRelease);
  return { changed, newRisks: listOwnFindings(after, before), removedRisks: listOwnFindings(before, after) };
}

function describeSide(campaign: Campaign, { settings, configuration }: Cell): ComparedConfiguration {
  const { rtoMs, set } = campaign.userOptions ?? {};
  const { stack: _name, ...own } = settings;
  const options = { data: describeData(campaign) ?? '', '--rto': rtoMs === undefined ? '' : formatObjective(rtoMs) };
  return { settings: { topology: campaign.topology, ...options, ...own }, configuration, set };
}

/** The options of the data without their folders, which differ between two checkouts. */
export function describeData({ dataOptions }: Pick<Campaign, 'dataOptions'>): string | null {
  return dataOptions?.replace(/'\/[^']*\/|\/\S*\/|'/g, '').trim() ?? null;
}

type Recorded = Pick<ComparedConfiguration, 'configuration'>;

/** Empty if one of the cells is of a release that stored no findings. */
function listOwnFindings({ configuration: own }: Recorded, { configuration: other }: Recorded): Finding[] {
  if (!own || !other) return [];
  // A finding that has become severe is a new risk.
  const covers = (known: Finding, finding: Finding): boolean =>
    formatKey(known) === formatKey(finding) && !(finding.isSevere && known.isSevere === false);
  return own.findings.filter((finding) => !other.findings.some((known) => covers(known, finding)));
}

function formatKey({ rule, of = '' }: Finding): string {
  return `${rule} ${of}`;
}

function keepDistinct(findings: readonly Finding[]): Finding[] {
  return distinctBy(findings, formatKey);
}
