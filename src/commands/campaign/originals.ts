import { join } from 'node:path';
import { stringify } from 'yaml';
import { z } from 'zod';
import { keepOriginal, readOriginal } from '../../core/secrets/originals.js';
import { readUserText } from '../../core/user-text.js';
import { maskScenario } from '../../scenario/file/mask.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Campaign } from './campaign.js';
import type { PlannedCell } from './matrix.js';

/** A campaign's scenario and the `source` of each cell, with their secrets. Its directory has only masked copies. */
const originalsSchema = z.object({ scenario: z.string(), sources: z.array(z.string().nullable()) });

type Originals = z.infer<typeof originalsSchema>;

/** Keeps the originals for `--resume` and for workers, if they have a secret. @throws as keepOriginal */
export function keepOriginals(campaign: Campaign, scenario: Scenario, cells: readonly PlannedCell[]): void {
  const originals: Originals = { scenario: stringify(scenario), sources: cells.map(({ source }) => source ?? null) };
  const hasSecret =
    originals.scenario !== stringify(maskScenario(scenario)) ||
    cells.some(({ source }, index) => source !== campaign.cells[index]?.source);
  if (hasSecret) keepOriginal(formatKey(campaign), JSON.stringify(originals));
}

/** Without kept originals, it returns the scenario of the directory. @throws UsageError `FILE_MISSING` */
export async function readOriginals(campaign: Campaign, directory: string): Promise<Originals> {
  const kept = readOriginal(formatKey(campaign));
  if (kept !== undefined) return originalsSchema.parse(JSON.parse(kept));
  return { scenario: await readUserText(join(directory, 'scenario.yaml'), 'a scenario file'), sources: [] };
}

/** Returns a copy of a campaign whose cells have these sources. It is for planning only, and must not be stored. */
export function applySources(campaign: Campaign, sources: Originals['sources'] = []): Campaign {
  const cells = campaign.cells.map((cell, index) => {
    const source = sources[index];
    return typeof source === 'string' ? { ...cell, source } : cell;
  });
  return { ...campaign, cells };
}

/** It stays the same when the directory is moved, or merged with later campaigns. */
function formatKey({ scenario, startedAt }: Campaign): string {
  return `campaign ${scenario} ${startedAt}`;
}
