import { isTruthy, scalarText, sectionOf } from '../../../cluster/components/patroni/values.js';

/** The entries of `slots` that are meant as logical, and whether Patroni takes them so (dcs/__init__.py). */
export function logicalEntries(slots: unknown): { name: string; isValid: boolean }[] {
  return Object.entries(sectionOf(slots)).flatMap(([name, entry]) => {
    const { type = 'logical', database, plugin } = sectionOf(entry);
    const isValid = type === 'logical' && isTruthy(database) && isTruthy(plugin) && /^[a-z\d_]{1,63}$/.test(name);
    return meansLogical(entry) ? [{ name, isValid }] : [];
  });
}

/** For each entry of `ignore_slots` that matches only logical slots, the name that it asks for; empty for any name. */
export function ignoredLogicalSlots(matchers: unknown): string[] {
  return Array.isArray(matchers) ? matchers.filter(meansLogical).map((one) => scalarText(sectionOf(one)['name'])) : [];
}

function meansLogical(entry: unknown): boolean {
  const { type, database, plugin } = sectionOf(entry);
  return type !== 'physical' && (type === 'logical' || isTruthy(database) || isTruthy(plugin));
}
