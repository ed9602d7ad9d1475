import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { keepOriginal, readOriginal } from '../../core/secrets/originals.js';
import { readUserText } from '../../core/user-text.js';
import { maskScenario } from '../../scenario/file/mask.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Campaign } from './campaign.js';
import type { PlannedCell } from './matrix.js';
import { UsageError } from '../../core/errors.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { sumCommands } from './command-sums.js';
import { difference } from './baseline-subject.js';
import { clientsOf } from '../../scenario/clients/schema.js';
import { restoreFrom } from '../../scenario/file/stored.js';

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

/** Whether a campaign's directory lacks commands or secrets, which its scenario's file would give. */
export function isMasked(directory: string): boolean {
  const file = join(directory, 'scenario.yaml');
  return existsSync(file) && readFileSync(file, 'utf8').includes(HIDDEN);
}

/** @throws UsageError `RESUME` for a scenario beside `--resume` that none of these campaigns needs. */
export function refuseNeedless(name: string | undefined, directories: readonly string[]): void {
  if (name === undefined || directories.some(isMasked)) return;
  throw new UsageError(`expected --resume without ${name}: the directory already says what to run`, { code: 'RESUME' });
}

/**
 * Takes the originals from the scenario that the user has given again, as on a machine that has not kept them.
 * @throws UsageError `RESUME` if it is not the campaign's own
 */
export async function restoreOriginalsFrom(given: Scenario, campaign: Campaign, directory: string): Promise<Originals> {
  const stored = await readUserText(join(directory, 'scenario.yaml'), 'a scenario file');
  const sums = sumCommands(given.steps);
  const differs = [
    ...difference('scenario', given.name, campaign.scenario),
    ...(sums === (campaign.commandSums ?? sums) ? [] : ['steps: another command or statement there than here']),
    ...difference('--set', given.userOptions?.set ?? [], campaign.userOptions?.set ?? []),
    ...difference(
      'clients',
      clientsOf(given.clients).map(({ name }) => name),
      campaign.clientNames ?? [],
    ),
  ];
  if (differs.length > 0)
    throw new UsageError(`expected what the campaign in ${directory} began with:\n  ${differs.join('\n  ')}`, {
      code: 'RESUME',
    });
  const restore = (text: string): string => stringify(restoreFrom(parse(text), given));
  return { scenario: restore(stored), sources: campaign.cells.map(({ source }) => (source ? restore(source) : null)) };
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
