import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { formatList } from '../../core/words.js';
import { maskScenario } from '../../scenario/file/mask.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import type { Campaign, Cell } from './campaign.js';
import { listClientNames } from './client-comparison.js';
import { describeData } from './delta.js';
import { settingLabel } from './matrix.js';
import { sumCommands } from './command-sums.js';

/** What a campaign has measured, and whether another one has measured the same. */
export type Subject = Pick<
  Campaign,
  'scenario' | 'topology' | 'load' | 'steps' | 'commandSums' | 'dataOptions' | 'routes' | 'clientNames'
> & {
  cells: readonly Pick<Cell, 'name' | 'settings' | 'setup'>[];
};

/**
 * Refuses a baseline of another scenario or route. Any other difference is a change that the comparison measures.
 * The steps and the load of a built-in scenario follow from the configuration, so its name is enough.
 * @throws UsageError `BASELINE_OTHER`
 */
export function assertComparable(subject: Subject, baseline: Campaign, file: string, isBuiltIn = false): void {
  const differs = [
    ...difference('scenario', subject.scenario, baseline.scenario),
    ...(isBuiltIn ? [] : listScenarioDifferences(subject, baseline)),
    ...difference('routes', subject.routes ?? null, baseline.routes ?? null),
    ...new Set(subject.cells.flatMap((cell) => listRouteDifferences(subject, cell, baseline))),
  ];
  if (differs.length === 0) return;
  const lines = differs.map((line) => `  ${line}`).join('\n');
  throw new UsageError(`${file} is the baseline of another scenario or route:\n${lines}`, {
    code: 'BASELINE_OTHER',
    hint: 'Their outages cannot be compared. Give this campaign a baseline of its own, with --save-baseline FILE.',
  });
}

function listRouteDifferences(subject: Subject, cell: Subject['cells'][number], baseline: Campaign): string[] {
  const other = findCounterpart(cell, baseline);
  if (cell.setup && other?.setup) return difference('route', cell.setup.router, other.setup.router);
  // An older baseline has only its topology.
  const [here = subject.topology, there = baseline.topology] = [cell, other].map((one) => one?.settings['topology']);
  return difference('topology', here, there);
}

/** The differences of the load and of the steps. */
export function listScenarioDifferences(subject: Subject, other: Subject): string[] {
  const { load, steps } = scenarioSchema.shape;
  // An earlier release stored them with their commands. A step's line does not matter.
  const stepsOf = (one: Subject): unknown =>
    JSON.parse(JSON.stringify(maskScenario({ steps: withDefaults(steps, one.steps) }).steps), dropLine);
  const [here, there] = [subject, other].map((one) => one.commandSums ?? sumCommands(one.steps));
  return [
    ...difference('load', withDefaults(load, subject.load), withDefaults(load, other.load)),
    ...difference('steps', stepsOf(subject), stepsOf(other)),
    ...(here && there && here !== there ? ['steps: another command or statement there than here'] : []),
  ];
}

function dropLine(key: string, value: unknown): unknown {
  return key === 'at' ? undefined : value;
}

/** All that another campaign measured otherwise: "topology: "consul" there, "haproxy" here". */
export function differencesFrom(subject: Subject, other: Campaign): string[] {
  const differs = [
    ...difference('scenario', subject.scenario, other.scenario),
    ...difference('topology', subject.topology, other.topology),
    ...difference('routes', subject.routes ?? null, other.routes ?? null),
    ...difference('data', describeData(subject), describeData(other)),
    ...listScenarioDifferences(subject, other),
  ];
  const missing = listMissingClients(subject, other);
  if (missing.length > 0) differs.push(`services and drivers: ${formatList(missing)} here, but not there`);
  for (const cell of subject.cells) {
    const nearest = findNearest(cell, other);
    const text = nearest ? differences(cell, nearest, other).join(', ') : 'it holds none';
    if (text !== '') differs.push(`settings${cell.name === '' ? '' : ` of ${cell.name}`}: ${text}`);
  }
  return differs;
}

/** The services and drivers of one campaign that the other did not have. */
export function listMissingClients(one: Subject, other: Subject): string[] {
  const known = listClientNames(other);
  return listClientNames(one).filter((name) => !known.includes(name));
}

/** A stored part of a scenario, with the defaults of keys that the version which stored it did not have. */
function withDefaults(schema: z.ZodType, stored: unknown): unknown {
  return schema.safeParse(stored).data ?? stored;
}

/** One line if both values differ, else none. */
export function difference(what: string, here: unknown, there: unknown): string[] {
  if (isDeepStrictEqual(plain(here), plain(there))) return [];
  return [`${what}: ${JSON.stringify(there)} there, ${JSON.stringify(here)} here`];
}

/** Drops undefined values: a campaign read from JSON has none. */
function plain(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value));
}

/** Settings that both cells have, with different values. `other` is a cell of that campaign. */
function differences(cell: Pick<Cell, 'settings'>, other: Cell, { topology }: Campaign): string[] {
  const settings: Cell['settings'] = { topology, ...other.settings };
  return Object.entries(cell.settings).flatMap(([name, here]) => {
    const there = settings[name];
    // A masked value cannot be compared with the one that an earlier release has stored.
    return there === undefined || there === here || String(here).includes(HIDDEN)
      ? []
      : [`${settingLabel(name)} ${String(there)} there, ${String(here)} here`];
  });
}

function findNearest(cell: Pick<Cell, 'settings'>, campaign: Campaign): Cell | undefined {
  const count = (other: Cell): number => differences(cell, other, campaign).length;
  return campaign.cells.toSorted((a, b) => count(a) - count(b))[0];
}

/** The baseline's cell of the same name, or else the one with the most settings in common. */
export function findCounterpart(cell: Pick<Cell, 'name' | 'settings'>, baseline: Campaign): Cell | undefined {
  return baseline.cells.find(({ name }) => name === cell.name) ?? findNearest(cell, baseline);
}
