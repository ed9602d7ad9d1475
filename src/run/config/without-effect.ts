import { isDeepStrictEqual } from 'node:util';
import type { ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { acceptedParameters, RECOVERY_PARAMETER } from '../../cluster/components/patroni/parameters.js';
import { withTimesInForce } from '../../cluster/components/patroni/times-in-force.js';
import { isTruthy, scalarText, sectionOf, type Mapping } from '../../cluster/components/patroni/values.js';
import { isSince, withNamesOf } from '../../cluster/components/patroni/versions.js';
import { SETTING_ROWS } from '../../cluster/components/settings-table.js';
import { settingsWithoutEffect } from '../../scenario/file/checks/no-effect.js';
import { withoutNulls } from '../../scenario/steps/config-patch.js';

/** Why a change of the dynamic configuration has no effect, as far as Patroni's own rules tell (patroni/config.py). */

const TIMES = ['ttl', 'loop_wait', 'retry_timeout'] as const;

/** What Patroni of that version refuses, ignores or adjusts. `config` is the whole configuration after the patch. */
export function refusedByPatroni(patch: ConfigPatch, config: ConfigPatch, version: string): string[] {
  const { parameters, ...section } = sectionOf(patch['postgresql']);
  const set = withoutNulls({ ...patch, postgresql: section });
  // Both work in a running cluster, unlike in a new stack.
  const isFine = (key = ''): boolean =>
    key === 'standby_cluster' || (key === 'master_start_timeout' && !('primary_start_timeout' in config));
  const ignored = settingsWithoutEffect({ patroni: set }, []).filter(({ path }) => !isFine(path[1]));
  const accepted = acceptedParameters(parameters, 'dynamic');
  const refused = Object.entries(sectionOf(parameters)).filter(
    ([name, value]) => value !== null && !(name.toLowerCase() in accepted),
  );
  const emptied = ['pg_hba', 'pg_ident'].filter((key) => key in section && !isTruthy(section[key]));
  return [
    ...ignored.map(({ message }) => message),
    ...refused.map(([name, value]) => `Patroni refuses ${name} ${scalarText(value)}, and uses its default`),
    ...emptied.map((key) => `without rules in ${key}, Patroni leaves ${key}.conf as it is`),
    ...tooNew(set, version),
    ...(TIMES.some((name) => name in patch) ? adjustedTimes(config, version) : []),
  ];
}

function tooNew(set: ConfigPatch, version: string): string[] {
  const known = withNamesOf(version, set);
  const renamed = Object.keys(set).filter((name) => !(name in known));
  const lacking = SETTING_ROWS.flatMap(([, { component, nativeName, requires }]) => {
    const since = component === 'patroni' && nativeName in set ? requires?.(set[nativeName]).patroni : undefined;
    return since === undefined || isSince(version, since) ? [] : nativeName;
  });
  return [...renamed, ...lacking].map((name) => `Patroni ${version} does not know ${name}: ${scalarText(set[name])}`);
}

function adjustedTimes(config: ConfigPatch, version: string): string[] {
  const given = readDynamicConfig(config);
  const run = withTimesInForce(given, version);
  return TIMES.filter((name) => run[name] !== given[name]).map(
    (name) =>
      `Patroni runs ${name} ${given[name]} as ${run[name]}, by its floors and loop_wait + 2 × retry_timeout ≤ ttl`,
  );
}

/**
 * The changed settings that a node's own file overrides with another value. Parameters are overridden one by one, and
 * every other key of `postgresql` as a whole, except for `use_slots`.
 */
export function overriddenBy(file: Mapping, patch: ConfigPatch, config: ConfigPatch): string[] {
  const [own, changed, dynamic] = [file, patch, config].map((one) => sectionOf(one['postgresql'])) as [
    Mapping,
    Mapping,
    Mapping,
  ];
  const ownParameters = acceptedParameters(own['parameters'], 'local');
  const keys = Object.keys(changed).filter(
    (key) => key !== 'parameters' && key !== 'use_slots' && key in own && !isDeepStrictEqual(own[key], dynamic[key]),
  );
  const parameters = Object.entries(sectionOf(changed['parameters'])).flatMap(([name, value]) => {
    const local = ownParameters[name.toLowerCase()];
    return local === undefined || scalarText(local) === scalarText(value) ? [] : `${name} (${scalarText(local)})`;
  });
  // Recovery parameters among the others replace the whole section (postgresql/config.py).
  const replacing = Object.keys(ownParameters).find((name) => RECOVERY_PARAMETER.test(name));
  const replaced = replacing && 'recovery_conf' in changed ? [`recovery_conf (by ${replacing})`] : [];
  return [...keys, ...parameters, ...replaced];
}
