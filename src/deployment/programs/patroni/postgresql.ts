import { REWIND_SWITCHES } from '../../../cluster/components/patroni/dynamic-config.js';
import { legacyRewind, listOf } from '../../../cluster/components/patroni/node-config.js';
import { RECOVERY_PARAMETER, type Level } from '../../../cluster/components/patroni/parameters.js';
import {
  isTruthy,
  parseBoolean,
  parseInteger,
  scalarText,
  sectionOf,
} from '../../../cluster/components/patroni/values.js';
import type { LocalSection } from '../../../cluster/components/settings.js';
import { BY_ROLE } from '../../../cluster/components/patroni/new-keys.js';
import { BY_ROLE_SINCE, isSince } from '../../../cluster/components/patroni/versions.js';
import { takeOtherKey } from './other-keys.js';
import { takeParameters, type Twin } from './parameters.js';
import type { Reason, Section } from '../../../cluster/source/section.js';
import { BY_PGBACKREST, doesSomething } from './archive.js';
import {
  omit,
  OWN,
  OFF,
  SET_BY_PATRONI,
  IGNORED,
  SCRIPT,
  NO_SETTING,
  explainKey,
} from '../../../cluster/components/patroni/source/reasons.js';

/** What the twin takes from a section `postgresql:`, but for `use_slots` and `basebackup`. */
export function takePostgresql(section: Section, level: Level, twin: Twin): LocalSection {
  const taken: LocalSection = {};
  const recovery = Object.keys(sectionOf(section.values['parameters'])).filter((key) =>
    RECOVERY_PARAMETER.test(key.toLowerCase()),
  );
  if (recovery.length > 0) taken.recovery_conf = takeRecovery(section.section('parameters'), twin, recovery);
  for (const key of section.keys) {
    if (key === 'basebackup' || key === 'custom_conf' || (key === 'use_slots' && level === 'dynamic')) continue;
    if (key === 'parameters') taken.parameters = takeParameters(section.section(key), level, twin);
    else if (BY_ROLE.test(key) && key.startsWith('parameters'))
      taken[key] = takeParameters(section.section(key), 'local', twin);
    else if (key === 'recovery_conf' && recovery.length > 0)
      section.note(key, omit('ignored', 'Patroni replaces it by the recovery parameters below parameters:'));
    else if (key === 'recovery_conf') taken.recovery_conf = takeRecovery(section.section(key), twin);
    else if (key === 'pg_ctl_timeout') taken[key] = parseInteger(section.take(key)) ?? 60;
    else if (REWIND_SWITCHES.some((name) => name === key)) taken[key] = takeSwitch(section, key);
    else if (key === 'callbacks') noteCallbacks(section);
    else {
      const reason = explainOmission(key, section.values[key], twin);
      if (reason) section.note(key, reason);
      else Object.assign(taken, takeOtherKey(section, key, twin));
    }
  }
  const rewinds = level === 'local' ? legacyRewind(section.values) : undefined;
  if (rewinds === undefined) return taken;
  section.note('use_pg_rewind', {
    why: `changed: with accounts outside authentication:, Patroni runs it as ${rewinds}`,
    kind: 'ignored',
  });
  return { ...taken, use_pg_rewind: rewinds };
}

/** A switch that Patroni does not parse. */
export function takeSwitch(section: Section, key: string): boolean {
  const value = section.take(key);
  if (isTruthy(value) && parseBoolean(value) !== true)
    section.noteValue(key, 'changed: Patroni takes any string as true', { kind: 'ignored' });
  return isTruthy(value);
}

/** A callback may move the clients' address or repoint a proxy. No failover calls `on_reload`. */
function noteCallbacks(postgresql: Section): void {
  const names = Object.entries(sectionOf(postgresql.values['callbacks'])).filter(
    ([name, command]) => /^on_(start|stop|restart|role_change)$/.test(name) && doesSomething(command),
  );
  if (names.length === 0)
    postgresql.note('callbacks', omit('unused', 'none of its callbacks runs a script during a failover'));
  for (const [name] of names)
    postgresql.section('callbacks').note(name, { ...SCRIPT, affects: 'way', name: 'callbacks' });
}

const NO_NEW_COPY = omit('unused', 'it makes a new replica, and no failover does that with these settings');

function explainOmission(
  key: string,
  value: unknown,
  { archive, copiesAnew, rewinds, release }: Twin,
): Reason | undefined {
  if (value === '' || (typeof value === 'object' && !isTruthy(value))) return OFF;
  if (BY_ROLE.test(key))
    return isSince(release.running ?? release.runs, BY_ROLE_SINCE) ? { ...NO_SETTING, affects: 'cluster' } : IGNORED;
  if ('command' in sectionOf(value)) return omit('equivalent', 'it takes effect only through create_replica_methods');
  if (!key.startsWith('create_replica_method')) return explainKey(`postgresql.${key}`);
  // Patroni goes on to the next method when one fails.
  const hasFallback = listOf(value).includes('basebackup');
  if (copiesAnew && !hasFallback) return { ...SCRIPT, affects: 'rejoin', ...(rewinds && { isAfterRewind: true }) };
  if (archive?.createReplicas) return BY_PGBACKREST;
  return hasFallback ? OWN : NO_NEW_COPY;
}

function takeRecovery(section: Section, { archive }: Twin, keys = section.keys): Record<string, string> {
  const taken: Record<string, string> = {};
  for (const key of keys.filter((one) => scalarText(section.values[one]) !== '')) {
    const name = key.toLowerCase();
    if (name === 'recovery_min_apply_delay') {
      taken[name] = scalarText(section.take(key));
      section.noteValue(key, 'kept, but lifted after the faults; yours follows a new leader only after the delay', {
        kind: 'equivalent',
        routine: false,
      });
    } else if (/^(recovery_target|primary_|standby_mode)/.test(name)) section.note(key, SET_BY_PATRONI);
    else if (name === 'restore_command' && archive?.restoreWal) section.note(key, BY_PGBACKREST);
    else if (/^(restore|recovery_end)_command$/.test(name))
      section.note(key, doesSomething(section.values[key]) ? SCRIPT : OFF);
    else section.note(key, /_(command|file)$/.test(name) ? OWN : IGNORED);
  }
  return taken;
}

/** The rate limit of base backups. The last section that has `basebackup` decides for the whole twin. */
export function takeMaxRate(sections: readonly Section[], { copiesAnew }: Twin): string {
  const rates = sections
    .filter(({ values }) => isTruthy(values['basebackup']))
    .map((section) => ({ section, rate: rateOf(section, copiesAnew ? NO_SETTING : NO_NEW_COPY) }));
  const taken = rates.at(-1)?.rate ?? '';
  for (const { section } of rates.filter(({ rate }) => rate !== taken))
    section.note('basebackup', {
      why: `changed: the twin has one max-rate for all nodes, ${taken || 'none'}`,
      kind: 'sizing',
      routine: false,
    });
  return taken;
}

/** `basebackup` is a map, or a list of options with and without a value. */
function rateOf(postgresql: Section, ofOthers: Reason): string {
  let rate = '';
  for (const options of optionsOf(postgresql)) {
    for (const key of options.keys) {
      const text = scalarText(key === 'max-rate' ? options.take(key) : options.values[key]);
      const [, amount, unit] = (key === 'max-rate' && /^(\d+(?:\.\d+)?) *([kM]?)$/.exec(text)) || [];
      const isSame =
        ['verbose', 'progress', 'no-sync', 'waldir', 'label'].includes(key) ||
        (key === 'checkpoint' && text === 'fast');
      if (amount?.includes('.')) rate = `${Math.trunc(Number(amount) * (unit === 'M' ? 1024 : 1))}k`;
      else if (amount !== undefined) rate = amount + (unit || 'k');
      else options.note(key, isSame ? OWN : ofOthers, `postgresql.basebackup.${key}`);
    }
  }
  return rate;
}

function optionsOf(postgresql: Section): Section[] {
  const items = postgresql.values['basebackup'];
  if (!Array.isArray(items)) return [postgresql.section('basebackup')];
  const maps = items.map((item: unknown) => (typeof item === 'string' ? { [item]: true } : item));
  const list = postgresql.section('basebackup', Object.fromEntries(maps.entries()));
  return list.keys.map((index) => list.section(index));
}
