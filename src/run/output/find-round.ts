import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import { z } from 'zod';
import { write } from '../../core/output.js';
import type { Parent } from '../../verdict/report/run-document.js';

/** `rounds/03`, or with a matrix `rounds/2-ttl=20/03-repeat-1`. */
const ROUND = /^(?<campaign>.*)\/rounds\/(?:(?<cell>\d+)-[^/]*\/)?(?<round>\d+)(?:-repeat-(?<repeat>\d+))?$/s;

const namesSchema = z.object({ cells: z.array(z.object({ name: z.string() })) });

/** Tells by its directory which round of a campaign a run is; undefined for any other run. */
export async function findRound(directory: string): Promise<Parent | undefined> {
  const { campaign, cell, round, repeat } = ROUND.exec(resolve(directory).replaceAll(sep, '/'))?.groups ?? {};
  if (campaign === undefined || !existsSync(join(campaign, 'campaign.json'))) return undefined;
  const name = cell === undefined ? '' : await readCellName(join(campaign, 'campaign.json'), Number(cell));
  return {
    place: `round ${Number(round)}${name && ` with ${name}`}${repeat === undefined ? '' : `, repeat ${repeat}`}`,
    link: {
      text: 'All rounds of this campaign',
      href: `${cell === undefined ? '' : '../'}../../report.html`,
      anchor: 'rounds',
    },
  };
}

/** Lets `findRound` know the rounds in a worker's folder, which has no whole campaign. @throws as write */
export function noteCellNames(folder: string, cells: readonly { name: string }[]): Promise<void> {
  return write(join(folder, 'campaign.json'), JSON.stringify(namesSchema.parse({ cells })));
}

async function readCellName(file: string, number: number): Promise<string> {
  const { data } = namesSchema.safeParse(JSON.parse(await readFile(file, 'utf8')));
  return data?.cells[number - 1]?.name.replace(/(?<=^| )stack=/, '') ?? `configuration ${number}`;
}
