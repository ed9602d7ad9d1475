import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { patroniNodes } from '../../cluster/components/cluster.js';
import { patroniConfig } from '../../cluster/components/patroni/client.js';
import { flatSettings, HIDDEN_VALUE, type FlatSettings } from '../../deployment/programs/patroni/flat-settings.js';
import { programTitle } from '../../cluster/components/process-models.js';
import { formatDuration } from '../../core/units.js';
import type { FoundProject } from '../../targets/shared/target.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import { formatDrillState, nameOfObjective, OBJECTIVE_STATES } from '../report/words.js';
import { allDrills, type AuditResult, type DrillOutcome, type DrillRecord, type Measure } from '../result.js';
import { storedResult } from '../twin/store.js';

/** Patroni's dynamic settings with its defaults, and those of the proxy. None has a secret. */
export async function settingsOf(found: FoundProject): Promise<Pick<DrillRecord, 'settings' | 'nestedSettings'>> {
  const dynamic = Object.entries(
    flatSettings(await Promise.any(patroniNodes(found).map((node) => patroniConfig(node)))),
  );
  const nested = dynamic.filter(([name, value]) => name.includes('.') || Array.isArray(value));
  const ofProxy = Object.entries(found.settings).flatMap(([name, value]) => {
    const [, key] = /^haproxy([A-Z].*)/.exec(name) ?? [];
    return key === undefined ? [] : [[`HAProxy${key.replaceAll(/[A-Z]/g, (one) => ` ${one.toLowerCase()}`)}`, value]];
  });
  const all = [...dynamic.filter((one) => !nested.includes(one)), ...ofProxy] as [string, unknown][];
  const isScalar = (value: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof value) && value !== '';
  const scalars = all.filter(([, value]) => isScalar(value)).map(([name, value]) => [name, String(value)] as const);
  return { settings: Object.fromEntries(scalars), nestedSettings: Object.fromEntries(nested) };
}

export interface LastDrill {
  result: AuditResult;
  /** Relative to the directory of the present one. */
  report: string;
}

/** The latest complete drill of the same cluster, in the directories beside this one. */
export function findLast(
  directory: string,
  { cluster, place, startedAt }: Pick<DrillRecord, 'cluster' | 'place'> & { startedAt: string },
): LastDrill | undefined {
  const names = readdirSync(dirname(directory)).filter((name) => /^\d/.test(name) && name !== basename(directory));
  for (const name of names.toSorted().toReversed()) {
    const result = storedResult(join(dirname(directory), name), 'drill');
    const isSame = result?.record?.cluster === cluster && result.record.place === place;
    if (isSame && result.state === 'complete' && result.startedAt < startedAt) return { result, report: `../${name}` };
  }
  return undefined;
}

const CHARTED: readonly HarmKind[] = ['outage', 'loss', 'split-brain'];

/** What differs from the last drill. Outages count from `spreadMs` on, since two equal failovers differ by that much. */
export function compareWithLast(
  now: AuditResult,
  { result: then, report }: LastDrill,
  spreadMs: number,
): DrillRecord['last'] {
  const differing = (of: (result: AuditResult) => [string, string][]): string[] => {
    const before = new Map(of(then));
    return of(now).flatMap(([name, value]) =>
      before.has(name) && before.get(name) !== value ? `${name}: ${value}, was ${before.get(name)}` : [],
    );
  };
  const outageOf = ({ measures }: DrillOutcome) => measures.find(({ kind, doubt }) => kind === 'outage' && !doubt);
  const moved = now.drills.flatMap((drill) => {
    const earlier = then.drills.find(({ name }) => name === drill.name);
    const [is, was] = [outageOf(drill), earlier && outageOf(earlier)];
    if (!is || !was || !hasLength(is) || !hasLength(was) || Math.abs(is.value - was.value) <= spreadMs) return [];
    return `${drill.name}: writes were down for ${formatDuration(is.value)}, was ${formatDuration(was.value)}`;
  });
  const nestedThen = then.record?.nestedSettings;
  const changes = [
    ...differing(({ objectives, state }) =>
      state === 'complete' ? objectives.map((one) => [nameOfObjective(one), OBJECTIVE_STATES[one.state].label]) : [],
    ),
    ...differing(({ drills }) =>
      drills.flatMap(({ name, state }) => (state === 'not-run' ? [] : [[name, formatDrillState(state)]])),
    ),
    ...moved,
    ...differing(({ versions }) => Object.entries(versions ?? {}).map(([name, value]) => [programTitle(name), value])),
    // Earlier releases stored what is hidden now.
    ...differing(({ record }) => Object.entries(record?.settings ?? {}).filter(([, value]) => value !== HIDDEN_VALUE)),
    ...(nestedThen ? nestedChanges(nestedThen, now.record?.nestedSettings ?? {}) : []),
  ];
  const outages = then.drills.flatMap((drill) => {
    const outage = outageOf(drill);
    return outage ? [[drill.name, outage.short] as const] : [];
  });
  const drills = allDrills(then).map(({ name, measures }) => ({
    name,
    measures: measures
      .filter(({ kind, isHarm }) => isHarm || CHARTED.includes(kind))
      // The paths of its runs are not relative to this game day.
      .map(({ run: _run, ...measure }) => measure),
  }));
  const compared = { startedAt: then.startedAt, report, changes, outages: Object.fromEntries(outages), drills };
  return nestedThen ? compared : { ...compared, lacksNestedSettings: true };
}

function hasLength({ lastsUntilHeal, isHealed, unended }: Measure): boolean {
  return !lastsUntilHeal && !isHealed && unended === undefined;
}

/** A nested setting has no default in the record, so one that appears or goes is a change too. */
function nestedChanges(then: FlatSettings, now: FlatSettings): string[] {
  return Object.keys({ ...now, ...then }).flatMap((name) => {
    const [was, is] = [then[name], now[name]];
    if (JSON.stringify(was) === JSON.stringify(is)) return [];
    if (!Array.isArray(was) && !Array.isArray(is)) return `${name}: ${describeValue(is)}, was ${describeValue(was)}`;
    const [before, after] = [[was ?? []].flat(), [is ?? []].flat()];
    const lines = [
      ...after.filter((line) => !before.includes(line)).map((line) => `${name}: added ${line}`),
      ...before.filter((line) => !after.includes(line)).map((line) => `${name}: removed ${line}`),
    ];
    return lines.length > 0 ? lines : `${name}: the same entries in another order or number`;
  });
}

function describeValue(value: string | undefined): string {
  return value === '' ? 'empty' : (value ?? 'not set');
}
