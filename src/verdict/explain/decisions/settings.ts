import { LOGGED_SETTINGS, type LoggedSetting } from '../../../cluster/components/logged-settings.js';
import { scalarText, sectionOf } from '../../../cluster/components/patroni/values.js';
import type { Analysis } from '../../measure/analysis.js';
import { settingsOf } from '../../measure/cluster/effective-settings.js';
import type { Facts } from '../../measure/events/facts.js';
import { formatBytes } from '../../../core/units.js';
import type { Logged } from '../../measure/logs/quotes.js';
import { parseIfJson } from '../../../core/json.js';
import { describeValue } from '../replaced-timers.js';

/** A limit or a timer that a quoted line is about, as it was in force when the line was logged. */
export interface QuotedSetting {
  name: string;
  value: string;
  /** The lines of the user's files that set it: `db1.yml:10`. Absent if none does, or a step has changed it. */
  at?: string[];
}

type Line = Pick<Logged, 'node' | 'message' | 'toMs'>;

export function listRelatedSettings(message: string): LoggedSetting[] {
  return LOGGED_SETTINGS.filter(({ name, about }) => about?.test(message) || new RegExp(`\\b${name}\\b`).test(message));
}

/** The settings that a line is about. One whose value the history does not show is left out. */
export function quoteSettings(analysis: Analysis, line: Line): QuotedSetting[] {
  const { facts, scenario } = analysis;
  return listRelatedSettings(line.message).flatMap((setting) => {
    const { name, program } = setting;
    const findValue = (ms: number): string | undefined =>
      program === 'patroni' ? findPatroniValue(facts, setting, ms) : findParameter(facts, name, { ...line, toMs: ms });
    const value = findValue(line.toMs);
    // A limit that is off explains nothing.
    if (value === undefined || value === '-1') return [];
    if (value !== findValue(facts.load.fromMs)) return [{ name, value }];
    const at = scenario.filesSay?.settingLines?.[name];
    return [{ name, value: describeValue(analysis, name, value), ...(at && { at }) }];
  });
}

/** Patroni raises a value that is too small, so what the run found in force comes first, unless the DCS has a later one. */
function findPatroniValue(facts: Facts, { name, unit, defaultValue }: LoggedSetting, ms: number): string | undefined {
  const [first, latest] = [readDynamicConfig(facts, facts.load.fromMs), readDynamicConfig(facts, ms)];
  const inForce = settingsOf(facts.config)[name];
  if (inForce !== undefined && inForce !== facts.config?.free?.[name] && first?.[name] === latest?.[name])
    return inForce;
  if (!latest) return inForce;
  const value = latest[name] ?? defaultValue;
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value !== 'number' || unit === undefined) return scalarText(value);
  return unit === 's' ? `${value} s` : formatBytes(value);
}

/** The value that the node reported before the load. Unknown once the run may have changed it, unless the node logged to what. */
function findParameter(facts: Facts, name: string, { node, toMs }: Line): string | undefined {
  const since = facts.logMessages.filter((one) => one.node === node && one.t >= facts.load.fromMs && one.t <= toMs);
  const change = since.findLast(({ message }) => message.startsWith(`parameter "${name}" `));
  if (change) return /changed to "(.*)"$/.exec(change.message)?.[1];
  const [first, latest] = [facts.load.fromMs, toMs].map((ms) =>
    scalarText(sectionOf(sectionOf(readDynamicConfig(facts, ms)?.['postgresql'])['parameters'])[name]),
  );
  const isNamedByStep = facts.steps.some(({ t, label }) => t <= toMs && label.includes(name));
  return first === latest && !isNamedByStep ? facts.bootstraps[0]?.parameters?.[node]?.[name] : undefined;
}

/** Patroni's dynamic configuration at that time. Undefined where the DCS was not watched. */
export function readDynamicConfig({ dcsKeys }: Facts, ms: number): Record<string, unknown> | undefined {
  const puts = dcsKeys.filter(({ key, value }) => key === 'config' && value !== undefined);
  const { value = '' } = puts.findLast(({ t }) => t <= ms) ?? puts[0] ?? {};
  const config = parseIfJson(value);
  return config === undefined ? undefined : sectionOf(config);
}
