import { valueAt } from './node-config.js';
import { sectionOf, type Mapping } from './values.js';

/** A setting that Patroni does not run as it is written. */
export interface Ignored {
  path: string[];
  /** It names the setting, and never has its value: that may be a secret. */
  text: string;
  /** Patroni drops or lacks a slot; it meets an error in its loop; it does not start. */
  harm?: 'loses-slot' | 'trips' | 'stops' | undefined;
  /** The first release that reads it, if that is all that it lacks. */
  since?: string | undefined;
}

/** Patroni takes the first of these that has any slots. */
export const SLOT_KEYS: readonly string[] = ['permanent_replication_slots', 'permanent_slots', 'slots'];

export function ignored(path: string[], why: string, harm?: Ignored['harm']): Ignored {
  return { path, text: `${path.join('.')} ${why}`, harm };
}

/** The keys below a path for which `why` has a reason. */
export function below(
  config: Mapping,
  path: string[],
  why: (key: string, value: unknown) => string | false,
): Ignored[] {
  return Object.entries(sectionOf(valueAt(config, path))).flatMap(([key, value]) => {
    const reason = value !== null && why(key, value);
    return reason ? ignored([...path, key], reason) : [];
  });
}
