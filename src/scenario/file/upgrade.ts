import { z } from 'zod';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import type { Change } from '../../cluster/topology/changes.js';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import { CLOSED_PORT } from '../../cluster/topology/layout.js';
import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { upgradeTarget } from '../../history/upgrade.js';
import type { FileRemark } from './files-say.js';
import { upgradeDrill } from './upgrade-drill.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';
import { toSafeNames, type NodeNames } from '../../core/node-names.js';
import { upgradeNames } from '../../history/upgrade-names.js';

// These functions get YAML that no schema has checked yet. What they do not recognize stays, for the schema to refuse.

/** Gives a stored scenario today's spellings, and leaves one of today as it is. */
export function upgradeScenario(stored: unknown): unknown {
  return updateKeys(upgradeFilterRemark(upgradeNodeNames(upgradeDrill(stored))), {
    stack: upgradeStack,
    steps: upgradeSteps,
    filesSay: upgradeFilesSay,
    change: (change) => updateKeys(change, { before: upgradeStack, after: upgradeStack }),
  });
}

/** The same for the steps of a scenario. */
export function upgradeSteps(stored: unknown): unknown {
  return updateItems(stored, (step) =>
    updateKeys(upgradeSizeOfFault(step), {
      parallel: upgradeSteps,
      surge: (surge) => renameSize(surge, { from: 'walKilobytes', to: 'wal', unit: 'kB', range: [1, 16_384] }),
      ...Object.fromEntries(TARGET_KEYS.map((key) => [key, upgradeTargets])),
    }),
  );
}

/** The same for a stack file, or the `stack` of a scenario. */
export function upgradeStack(stored: unknown): unknown {
  const segment: Renamed = { from: 'walSegmentMegabytes', to: 'walSegmentSize', unit: 'MB', range: [1, 1024] };
  return updateKeys(renameSize(stored, { from: 'etcdQuotaMegabytes', to: 'etcdQuota', unit: 'MB', range: [4, 64] }), {
    layout: (layout) => updateKeys(layout, { initdb: (initdb) => renameSize(initdb, segment) }),
    changes: (changes) => updateItems(changes, upgradeChange),
    programs: (programs) => updateItems(programs, (program) => upgradePooler(program, stored)),
  });
}

function upgradeFilesSay(stored: unknown): unknown {
  return updateKeys(stored, {
    warnings: (warnings) => updateItems(warnings, upgradeWarning),
    doubts: (doubts) => updateItems(doubts, upgradeDoubt),
  });
}

/** A warning once blamed one line at most. */
function upgradeWarning(stored: unknown): unknown {
  return isMapping(stored) ? { lines: 'at' in stored ? [stored['at']] : [], ...stored } : stored;
}

/** A doubt once had only its two sentences. */
function upgradeDoubt(stored: unknown): unknown {
  if (!isMapping(stored)) return stored;
  return { questions: [{ text: `${String(stored['reason'])} ${String(stored['step'])}` }], ...stored };
}

/** The fields of a step that hold the user's own text. */
const OWN_TEXTS = new Set(['exec', 'sql', 'undo', 'expect', 'waitForLog']);

/** The members' names of a stored scenario whose steps and history have keys. Up to 0.15 they stood in `filesSay`. */
export function findFormerNames(stored: unknown): NodeNames {
  const isResolved = valueAt(upgradeDrill(stored), ['hasResolvedNames']) === true;
  const names = valueAt(stored, ['filesSay', 'nodeNames']) ?? (isResolved && valueAt(stored, ['stack', 'nodeNames']));
  const { data } = z.record(z.string(), z.string()).safeParse(names);
  return data && toSafeNames(data);
}

function upgradeNodeNames(stored: unknown): unknown {
  if (!isMapping(stored)) return stored;
  const nodeNames = findFormerNames(stored);
  const { hasResolvedNames: _isResolved, ...scenario } = stored;
  if (!nodeNames) return scenario;
  return updateKeys(
    { ...scenario, hasMemberNames: true },
    {
      stack: (stack) => ({ ...sectionOf(stack), nodeNames }),
      filesSay: (filesSay) =>
        Object.fromEntries(Object.entries(sectionOf(filesSay)).filter(([key]) => key !== 'nodeNames')),
      steps: (steps) => upgradeNames(steps, nodeNames, (field) => OWN_TEXTS.has(field)),
      expect: (expect) => updateKeys(expect, { winner: (winner) => upgradeNames(winner, nodeNames) }),
    },
  );
}

function upgradeFilterRemark(stored: unknown): unknown {
  if (!isMapping(stored) || !isMapping(stored['filesSay']) || !isMapping(stored['stack'])) return stored;
  const { filesSay, stack } = stored;
  const [untested, changes = []] = [filesSay['untested'], stack['changes']];
  if (!Array.isArray(untested) || !Array.isArray(changes) || !untested.some(isFilterRemark)) return stored;
  return {
    ...stored,
    stack: { ...stack, changes: [...(changes as unknown[]), ...untested.filter(isFilterRemark).map(toFilterChange)] },
    filesSay: { ...filesSay, untested: untested.filter((one) => !isFilterRemark(one)) },
  };
}

/** Up to 0.16, the assumption about HAProxy's release stood under "Not tested", and had no rule's name. */
export function isFilterRemark(remark: unknown): boolean {
  return valueAt(remark, ['text']) === 'Frozen connections: we added `filter trace quiet`.';
}

/** Those runs have no table of the cluster, so the assumption joins their differences. */
export function toFilterChange({ text, detail = text, at = [] }: Pick<FileRemark, 'text' | 'detail' | 'at'>): Change {
  return { at: at[0] ?? 'haproxy.cfg', was: "HAProxy's release", why: detail, kind: 'default' };
}

/** The keys of a step that name nodes. */
const TARGET_KEYS = ['target', 'from', 'candidate', 'lead'];

function upgradeTargets(stored: unknown): unknown {
  return typeof stored === 'string' ? upgradeTarget(stored) : updateItems(stored, upgradeTargets);
}

const SIZES_OF_FAULTS = new Map<unknown, Renamed>([
  ['memory', { from: 'megabytes', to: 'size', unit: 'MB', range: [8, 1_000_000] }],
  ['bandwidth', { from: 'kilobytesPerSecond', to: 'rate', unit: 'kB/s', range: [8, 921_600] }],
]);

function upgradeSizeOfFault(step: unknown): unknown {
  const renamed = SIZES_OF_FAULTS.get(valueAt(step, ['fault']));
  return renamed ? renameSize(step, renamed) : step;
}

/** Stack files up to 0.8 have no `replaces`, so only these sentences mark an untested client path. */
const UNTESTED_IN_0_8 = /^assumed: (it moves at once; the twin has none|the file's script, agent or tcp-check finds)/;

/** A change once had no `kind`, and said with `replaces` which part the twin lacks. */
function upgradeChange(stored: unknown): unknown {
  if (!isMapping(stored) || typeof stored['why'] !== 'string') return stored;
  const { replaces = UNTESTED_IN_0_8.test(stored['why']) ? 'way' : undefined, ...change } = stored;
  if ('kind' in change) return upgradePremise(change);
  const isAssumed = stored['why'].startsWith('assumed: ');
  if (replaces === undefined) return { ...change, kind: isAssumed ? 'default' : 'equivalent' };
  return { ...change, kind: isAssumed && replaces === 'way' ? 'assumed' : 'changed', affects: replaces };
}

/** Up to 0.17, defaults and guesses had one kind. */
function upgradePremise(change: Record<string, unknown>): unknown {
  if (change['kind'] !== 'premise') return change;
  return { ...change, kind: change['guess'] === undefined ? 'default' : 'guess' };
}

const CLOSED_LOOPBACK = new RegExp(`(?<start>\\bhost=127\\.0\\.0\\.1(?:,\\S+)? port=)${CLOSED_PORT}\\b`, 'g');

/** A pooler's file once had a closed port for a PostgreSQL beside it that does not listen on the loopback. */
function upgradePooler(program: unknown, stack: unknown): unknown {
  if (!isMapping(program) || typeof program['file'] !== 'string') return program;
  const listens = valueAt(stack, ['layout', 'nodes', String(program['host']), 'postgres', 'listens']);
  if (!Array.isArray(listens) || listens.includes('all') || listens.includes('loopback')) return program;
  return { ...program, file: program['file'].replace(CLOSED_LOOPBACK, `$<start>${USUAL_PORTS.postgres}`) };
}

/** A key that had its unit in its name, and the whole numbers that it took. */
interface Renamed {
  from: string;
  to: string;
  unit: string;
  range: [least: number, most: number];
}

function renameSize(stored: unknown, { from, to, unit, range: [least, most] }: Renamed): unknown {
  if (!isMapping(stored) || to in stored) return stored;
  const { [from]: amount, ...rest } = stored;
  const isValid = typeof amount === 'number' && Number.isInteger(amount) && amount >= least && amount <= most;
  return isValid ? { ...rest, [to]: `${amount}${unit}` } : stored;
}

function updateKeys(stored: unknown, updates: Record<string, (value: unknown) => unknown>): unknown {
  if (!isMapping(stored)) return stored;
  const present = Object.entries(updates).filter(([key]) => key in stored);
  return { ...stored, ...Object.fromEntries(present.map(([key, update]) => [key, update(stored[key])])) };
}

function updateItems(stored: unknown, update: (item: unknown) => unknown): unknown {
  return Array.isArray(stored) ? stored.map(update) : stored;
}
