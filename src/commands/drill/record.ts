import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { patroniNodes } from '../../cluster/components/cluster.js';
import { patroniConfig } from '../../cluster/components/patroni/client.js';
import { programTitle } from '../../cluster/components/process-models.js';
import { formatDuration } from '../../core/units.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { nameOfObjective, OBJECTIVE_STATES } from '../audit/report/words.js';
import type { AuditCommand } from '../audit/request.js';
import type { AuditResult, DrillOutcome, DrillRecord } from '../audit/result.js';
import { storedResult } from '../audit/store.js';

/** Patroni's dynamic settings with its defaults, and those of the proxy. */
export async function settingsOf(found: FoundProject): Promise<DrillRecord['settings']> {
  const dynamic = await Promise.any(patroniNodes(found).map((node) => patroniConfig(node)));
  const ofProxy = Object.entries(found.settings).flatMap(([name, value]) => {
    const [, key] = /^haproxy([A-Z].*)/.exec(name) ?? [];
    return key === undefined ? [] : [[`HAProxy${key.replaceAll(/[A-Z]/g, (one) => ` ${one.toLowerCase()}`)}`, value]];
  });
  const all = [...Object.entries(dynamic), ...ofProxy] as [string, unknown][];
  const isScalar = (value: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof value) && value !== '';
  return Object.fromEntries(all.filter(([, value]) => isScalar(value)).map(([name, value]) => [name, String(value)]));
}

export interface LastDrill {
  result: AuditResult;
  /** Relative to the directory of the present one. */
  report: string;
}

/** The latest complete drill of the same cluster, in the directories beside this one. */
export function findLast(
  directory: string,
  command: AuditCommand,
  { cluster, place, startedAt }: Pick<DrillRecord, 'cluster' | 'place'> & { startedAt: string },
): LastDrill | undefined {
  const names = readdirSync(dirname(directory)).filter((name) => /^\d/.test(name) && name !== basename(directory));
  for (const name of names.toSorted().toReversed()) {
    const result = storedResult(join(dirname(directory), name), command);
    const isSame = result?.record?.cluster === cluster && result.record.place === place;
    if (isSame && result.state === 'complete' && result.startedAt < startedAt) return { result, report: `../${name}` };
  }
  return undefined;
}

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
    if (!is || !was || is.lastsUntilHeal || was.lastsUntilHeal || Math.abs(is.value - was.value) <= spreadMs) return [];
    return `${drill.name}: writes were down for ${formatDuration(is.value)}, was ${formatDuration(was.value)}`;
  });
  const changes = [
    ...differing(({ objectives, state }) =>
      state === 'complete' ? objectives.map((one) => [nameOfObjective(one), OBJECTIVE_STATES[one.state].label]) : [],
    ),
    ...differing(({ drills }) => drills.flatMap(({ name, state }) => (state === 'not-run' ? [] : [[name, state]]))),
    ...moved,
    ...differing(({ versions }) => Object.entries(versions ?? {}).map(([name, value]) => [programTitle(name), value])),
    ...differing(({ record }) => Object.entries(record?.settings ?? {})),
  ];
  const outages = then.drills.flatMap((drill) => {
    const outage = outageOf(drill);
    return outage ? [[drill.name, outage.short] as const] : [];
  });
  return { startedAt: then.startedAt, report, changes, outages: Object.fromEntries(outages) };
}
