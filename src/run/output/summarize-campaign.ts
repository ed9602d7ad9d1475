import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { settingLabel } from '../../cluster/components/settings.js';
import { configurationRecordSchema } from '../../scenario/file/configuration-record.js';
import { formatObjective, userOptionsSchema } from '../../scenario/file/user-options.js';
import type { Verdict } from '../../verdict/checks/result.js';
import { formatProfile } from '../../verdict/report/format.js';
import { describeCells, explainRetraction } from '../../verdict/report/retracted.js';
import type { CampaignSummary, Measured } from '../../verdict/report/trend/series.js';
import { mayHideOpenOutage } from './upgrade-summary.js';

const settingsSchema = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

const roundSchema = z.object({
  directory: z.string(),
  verdict: z.string(),
  leftOut: z.string().nullish(),
  harnessVersion: z.string().optional(),
  leader: z.object({ before: z.string().nullable(), after: z.string().nullable() }),
  outageLimitMs: z.number().optional(),
});

const analysisSchema = z.object({
  counts: z.object({
    asked: z.int(),
    pass: z.int(),
    fail: z.int(),
    counted: z.int(),
    busy: z.int().default(0),
    neverBack: z.int().default(0),
  }),
  distributions: z.array(
    z.object({
      measure: z.string(),
      minMs: z.number(),
      p50Ms: z.number(),
      maxMs: z.number(),
      p50Interval: z.object({ low: z.number().nullable(), high: z.number().nullable() }).optional(),
      lowerBounds: z.array(z.string()).optional(),
    }),
  ),
});

/** What the index shows of a campaign.json. Every release has written the fields that are required here. */
const storedSchema = z.object({
  scenario: z.string(),
  startedAt: z.iso.datetime(),
  verdict: z.enum(['pass', 'fail', 'inconclusive', 'error']),
  headline: z.string(),
  retraction: z.string().optional(),
  harnessVersion: z.string().optional(),
  recordedBy: z.array(z.string().nullable()).optional(),
  versions: z.object({ patroni: z.string(), postgresql: z.string() }).catchall(z.string()).nullable(),
  profile: z.string(),
  replication: z.string().optional(),
  stackFile: z.string().optional(),
  projectOptions: z.string().optional(),
  userOptions: z.object(userOptionsSchema.shape).optional(),
  topology: z.string(),
  routes: z.array(z.string()).optional(),
  dataOptions: z.string().optional(),
  serviceOptions: z.string().optional(),
  load: z.object({ writesPerSecond: z.number().optional() }),
  cores: z.int(),
  cells: z
    .array(
      z.object({
        name: z.string(),
        chosen: settingsSchema,
        settings: settingsSchema,
        configuration: configurationRecordSchema.optional(),
        rounds: z.array(roundSchema),
      }),
    )
    .min(1),
  analysis: z.array(analysisSchema),
  comparison: z.object({ cells: z.array(z.object({ cell: z.string(), outcome: z.string() })) }).nullish(),
});

const MAY_BE_OPEN = 'In some rounds, writes may not have come back by themselves. Its figures are lower bounds.';

type Stored = z.infer<typeof storedSchema>;
type Cell = Stored['cells'][number];
type Analysis = z.infer<typeof analysisSchema>;

/** The figures and verdicts that a campaign has stored. Nothing is judged again. @throws if it cannot be read. */
export async function summarizeCampaign(directory: string): Promise<CampaignSummary> {
  const stored = storedSchema.parse(JSON.parse(await readFile(join(directory, 'campaign.json'), 'utf8')));
  const { scenario, startedAt, harnessVersion, recordedBy, versions } = stored;
  let { headline } = stored;
  const configurations: Measured[] = [];
  for (const [index, cell] of stored.cells.entries()) {
    const analysis = stored.analysis[index];
    const verdict = findVerdict(stored, cell, analysis);
    const retraction = verdict === 'pass' ? findRetraction(stored, cell, analysis) : stored.retraction;
    const find = (name: string) => analysis?.distributions.find(({ measure }) => measure === name);
    const isOfCuts = find('harmlessCut') !== undefined;
    const found = find('harmlessCut') ?? find('writeOutage');
    const isUnmarked = found !== undefined && !isOfCuts && !found.lowerBounds;
    const mayBeOpen =
      isUnmarked && (analysis?.counts.neverBack !== 0 || (await mayHideOpenOutage(cell.rounds, directory)));
    // That release's own sentence gives the outage as a length.
    if (mayBeOpen) headline = MAY_BE_OPEN;
    configurations.push({
      name: nameConfiguration(stored, cell),
      verdict: retraction === undefined ? verdict : 'inconclusive',
      retraction,
      isOfCuts,
      rounds: analysis?.counts.counted ?? 0,
      busyRounds: analysis?.counts.busy ?? 0,
      undecidedRounds: cell.rounds.filter((round) => round.verdict === 'inconclusive' && round.leftOut === null).length,
      baseline: findBaselineOutcome(stored, cell),
      figures: found && { ...found, lowerBounds: mayBeOpen ? ['p50Ms', 'maxMs'] : (found.lowerBounds ?? []) },
      limitMs: isOfCuts ? undefined : (stored.userOptions?.rtoMs ?? cell.rounds[0]?.outageLimitMs),
      settings: listSettings(stored, cell),
      configuration: cell.configuration,
      set: stored.userOptions?.set,
    });
  }
  return { scenario, startedAt, headline, harnessVersion, recordedBy, versions, configurations };
}

/** A matrix fails as a whole, but the series of a configuration has to show whether that one failed. */
function findVerdict({ verdict, cells, comparison }: Stored, { name }: Cell, analysis?: Analysis): Verdict {
  if (verdict !== 'fail' || cells.length === 1 || !analysis) return verdict;
  const { outcome = 'none' } = comparison?.cells.find(({ cell }) => cell === name) ?? {};
  const { fail, pass, asked } = analysis.counts;
  if (fail > 0 || outcome === 'regression') return 'fail';
  return pass === asked && outcome === 'none' ? 'pass' : 'inconclusive';
}

function findBaselineOutcome({ comparison }: Stored, { name }: Cell): Measured['baseline'] {
  if (!comparison) return undefined;
  const { outcome } = comparison.cells.find(({ cell }) => cell === name) ?? {};
  return outcome === 'none' ? 'met' : outcome === 'regression' ? 'missed' : 'undecided';
}

function findRetraction(stored: Stored, cell: Cell, analysis?: Analysis): string | undefined {
  return explainRetraction({
    ...stored,
    ...describeCells([cell]),
    hasService: stored.serviceOptions !== undefined,
    hasSeveralRoutes: (stored.routes?.length ?? 0) > 1,
    isBusyCampaign: (analysis?.counts.busy ?? 0) > 0,
    hasBaseline: Boolean(stored.comparison),
  });
}

/** A file has the same name alone and in a matrix of files. `--set` changes a configuration, and makes no other. */
function nameConfiguration({ profile, stackFile, projectOptions, replication }: Stored, { chosen }: Cell): string {
  const { stack, ...others } = chosen;
  const source = formatProfile({ profile, projectOptions, stackFile: stack === undefined ? stackFile : String(stack) });
  return [
    projectOptions === undefined ? source : `${source} (${projectOptions})`,
    ...(replication === undefined ? [] : [`${replication} replication`]),
    ...Object.entries(others).map(([name, value]) => `${settingLabel(name)}=${value}`),
  ].join(', ');
}

function listSettings(stored: Stored, { settings: { stack: _name, ...settings } }: Cell): Measured['settings'] {
  const formatLimit = (ms: number | undefined): string => (ms === undefined ? '' : formatObjective(ms));
  return {
    topology: stored.topology,
    ...settings,
    '--rto': formatLimit(stored.userOptions?.rtoMs),
    '--rpo': formatLimit(stored.userOptions?.rpoMs),
    routes: stored.routes?.join() ?? '',
    // Another checkout has the same files in another folder.
    data: stored.dataOptions?.replace(/'\/[^']*\/|\/\S*\/|'/g, '').trim() ?? '',
    'writes a second': stored.load.writesPerSecond ?? '',
    cores: stored.cores,
  };
}
