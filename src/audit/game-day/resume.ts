import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { flatSettings } from '../../deployment/programs/patroni/flat-settings.js';
import { maskTags } from '../../cluster/components/patroni/secret-settings.js';
import { dropDigest } from '../../cluster/state/configuration.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { differencesOf } from '../../cluster/state/registry.js';
import type { Difference } from '../../history/cluster-state.js';
import { writeWhole } from '../../core/output.js';
import type { DrillRecord } from '../result.js';

/** What a game day keeps over `--resume`: every plan, and the reading that each plan was made from. */

type Stakes = NonNullable<DrillRecord['state']>;

const FILE = 'readings.json';
/** For these kinds of state, one comparison of the start with the end says all. */
const END_TO_END = ['routes', 'leader', 'replicas', 'dcs', 'proxy', 'statistics', 'unread'];

/** The readings with which the earlier commands began. A directory of an earlier release has none. */
export function loadReadings(directory: string): StateReading[] {
  const path = join(directory, FILE);
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as StateReading[]) : [];
}

/** Adds a reading to those of the directory, without its secrets. */
export function storeReading(directory: string, reading: StateReading): Promise<void> {
  return writeWhole(join(directory, FILE), `${JSON.stringify([...loadReadings(directory), redact(reading)])}\n`);
}

function redact({ dcs, ...rest }: StateReading): StateReading {
  // The comparison of slots needs their definitions, which hold no secret.
  const sections = Object.entries(dcs?.config ?? {}).map(
    ([key, value]) => [key, key.endsWith('slots') ? value : flatSettings({ [key]: value })] as const,
  );
  const members = dcs?.members.map((member) => ({ ...member, tags: maskTags(member.tags) }));
  const plain = { ...rest, dcs: dcs && { ...dcs, members, config: Object.fromEntries(sections) } };
  return JSON.parse(JSON.stringify(plain), (_key, value: unknown) => dropDigest(value)) as StateReading;
}

/** Adds what has happened between the commands to the differences that each command has `seen` by itself. */
export function compareAcross(
  earlier: readonly StateReading[],
  now: StateReading,
  seen: readonly Difference[],
): Difference[] {
  const [whole, ...parts] = earlier.map((reading) => differencesOf(reading, redact(now)));
  const all = whole ? [...whole, ...[...parts.flat(), ...seen].filter(({ kind }) => !END_TO_END.includes(kind))] : seen;
  return [...new Map(all.map((one) => [one.text, one])).values()];
}

/** What all plans have said. A consent that a later plan has got no longer lacks. */
export function mergePlans(earlier: Stakes = [], latest: Stakes = []): Stakes {
  const isAccepted = (name: string | undefined): boolean =>
    latest.some((one) => one.consent === name && !one.lacksConsent);
  const all = [
    ...earlier.map((one) => ({ ...one, lacksConsent: one.lacksConsent && !isAccepted(one.consent) })),
    ...latest,
  ];
  return [...Map.groupBy(all, ({ text, lacksConsent }) => `${lacksConsent} ${text}`).values()].map((same) =>
    same.reduce((a, b) => ({ ...a, drills: [...new Set([...a.drills, ...b.drills])] })),
  );
}
