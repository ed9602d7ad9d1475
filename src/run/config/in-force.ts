import type { PatroniConfig } from '../../cluster/components/patroni/client.js';
import { withTimesInForce } from '../../cluster/components/patroni/times-in-force.js';
import { isSince, namesStrictStandbys, SETTINGS_SINCE } from '../../cluster/components/patroni/versions.js';
import type { EffectiveConfig } from '../../history/events.js';
import { SETTING_ROWS, valueInForce } from '../../cluster/components/settings-table.js';

/** A value as it is set; undefined where it is not. */
export type Ask = (name: (typeof SETTING_ROWS)[number][0], own: string) => unknown;

/** The settings of a component by their keys in the history. */
export function valuesInForce(component: string, ask: Ask): Record<string, unknown> {
  const entries = SETTING_ROWS.flatMap(([name, row]) => {
    if (row.component !== component || row.historyKey === undefined) return [];
    const value = ask(name, row.nativeName);
    return value === undefined && component !== 'patroni' ? [] : [[row.historyKey, valueInForce(row, value)] as const];
  });
  return Object.fromEntries(entries);
}

/** Patroni's settings, from its dynamic configuration, as this version runs them. */
export function patroniInForce(given: PatroniConfig, version: string): EffectiveConfig['patroni'] {
  // Before 4.0 `quorum` is a text that does not mean true.
  const isUnknownMode = given.synchronous_mode === 'quorum' && !isSince(version, '4.0');
  const config = withTimesInForce(isUnknownMode ? { ...given, synchronous_mode: false } : given, version);
  const backsOff =
    config.primary_race_backoff > 0 && !config.standby_cluster && isSince(version, SETTINGS_SINCE.primary_race_backoff);
  const backoff = backsOff ? { raceBackoffMs: config.primary_race_backoff * 1000 } : {};
  const quorum = config.synchronous_mode === 'quorum' ? { quorumCommit: true as const } : {};
  const found = valuesInForce('patroni', (_name, own) => config[own]) as unknown as EffectiveConfig['patroni'];
  // A quorum has the other replicas already, unless their sites have kept them out of it.
  const hasVoters = 'quorumCommit' in quorum && ['any', 'balanced'].includes(config.synchronous_cross_site);
  const chooses = found.synchronousMode && found.synchronousModeStrict && namesStrictStandbys(version) && !hasVoters;
  // Without synchronous mode, strict has no effect (ha.py, process_sync_replication).
  return {
    ...found,
    synchronousModeStrict: found.synchronousMode && found.synchronousModeStrict,
    ...quorum,
    ...backoff,
    ...(chooses && { choosesStandby: true as const }),
  };
}
