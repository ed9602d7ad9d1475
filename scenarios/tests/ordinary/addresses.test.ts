import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { resolveChoices } from '../../../src/commands/request/choices.js';
import { UsageError } from '../../../src/core/errors.js';
import { writeTree } from '../../../src/deployment/sources/testing/write-tree.js';
import { findScenario } from '../../../src/scenario/file/find.js';
import { loadToRun } from '../../../src/scenario/file/to-run.js';
import { findForegone } from '../../../src/verdict/report/result/before-run.js';
import { readFiles } from './files.js';
import { CELLS } from './table.js';

/** Only an address connects two programs, so a stranger's address never passes. */

type Files = ReadonlyMap<string, string>;

/** An IP address that is no network's, or a name before a port. */
const ADDRESS = /\b(?!127\.|0\.0\.0\.0|localhost)(?:(?:\d+\.){3}\d+\b(?!\/(?!32)\d)|[a-z][\w.-]*(?=:\d{4}\b))/g;

const SOUND = CELLS.filter(({ scenario, verdict }) => scenario === 'leader-kill' && verdict === 'pass');

/** This failure judges the reads too, so that their addresses are in use. */
async function mayPass(files: Files): Promise<boolean> {
  const config = [writeTree(Object.fromEntries(files))];
  try {
    const choices = await resolveChoices({ config, rtoMs: 60_000 }, { check: () => Promise.resolve() });
    return findForegone(await loadToRun(await findScenario('leader-network-loss'), choices)) === undefined;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

function invent(address: string, number = 0): string {
  return /^\d/.test(address) ? `203.0.113.${200 + number}` : `stranger${number}`;
}

/** Returns each address that another file has too, or another line of a Compose file. No file can contradict the others. */
function listInUse(files: Files): { path: string; index: number; address: string }[] {
  const texts = [...files].filter(([path]) => !path.includes('answers'));
  return texts.flatMap(([path, text]) =>
    [...text.replaceAll(/#.*/g, (comment) => ' '.repeat(comment.length)).matchAll(ADDRESS)]
      .map(({ 0: address, index }) => ({ path, index, address }))
      .filter(({ address }) =>
        texts.some(([other, own]) =>
          other === path ? path.includes('compose') && own.split(address).length > 2 : own.includes(address),
        ),
      ),
  );
}

const setups = SOUND.map(({ setup }) => [setup, readFiles({ setup })] as const).filter(
  ([, files]) => listInUse(files).length > 0,
);

it.for(setups)('%s may pass, but not with the address of a stranger', async ([, files]) => {
  expect(await mayPass(files)).toBe(true);
  const changeOne = fc.constantFrom(...listInUse(files)).map(({ path, index, address }) => {
    const text = files.get(path) ?? '';
    return [path, text.slice(0, index) + invent(address) + text.slice(index + address.length)] as const;
  });
  const changeAll = fc.constantFrom(...listInUse(files)).map(({ path }) => {
    const text = files.get(path) ?? '';
    const all = [...new Set(text.match(ADDRESS))];
    return [path, text.replaceAll(ADDRESS, (address) => invent(address, all.indexOf(address)))] as const;
  });
  for (const [change, numRuns] of [
    [changeOne, 3],
    [changeAll, 1],
  ] as const)
    await fc.assert(
      fc.property(change, async (file) => !(await mayPass(new Map([...files, file])))),
      { seed: 188, numRuns, endOnFailure: true },
    );
});
