import { stringify } from 'yaml';
import type { ProgramSetting } from '../components/bound.js';
import type { ProxyEdit, ProxySetting, Sent } from '../components/haproxy/edit-file.js';
import { NO_HTTP_CHECK } from '../components/haproxy/health-check.js';
import type { Mapping } from '../components/patroni/values.js';
import type { HbaRule } from '../topology/layout.js';
import type { SourceLine } from './origin.js';
import { formatList } from '../../core/words.js';

/** A place in a cluster's configuration. */
export type Setting =
  /** `isAsStored`: its own line, also where a node's file overrules it. */
  | { of: 'dynamic'; path: readonly string[]; isAsStored?: true }
  /** In the own file of one node, or of every node. */
  | { of: 'node'; path: readonly string[]; node?: string }
  | ({ of: 'proxy' } & ProxySetting)
  | { of: 'dcs-members' }
  | ({ of: 'line'; program?: string } & SourceLine)
  /** A path of the legend, or a line of a proxy in a twin: `haproxy2:12`. */
  | { of: 'layout'; path: string };

export type Value = string | number | boolean;
export type Values = Readonly<Record<string, Value>>;

/** Where a node's layout has each. */
export const UNIT_PATHS = {
  Restart: 'unit.restart',
  RestartSec: 'unit.restartDelayMs',
  KillMode: 'unit.killMode',
  TimeoutStopSec: 'unit.stopTimeoutMs',
  enabled: 'unit.startsAtBoot',
  device: 'watchdog.device',
} as const;
type UnitKey = keyof typeof UNIT_PATHS;

/** A change to the configuration. `value` has the user's own hosts and accounts. */
export type Edit =
  /** `isRestated`: the user has written this very value, but Patroni runs another one until the fix is made. */
  | { of: 'dynamic'; path: readonly string[]; value: Value; isRestated?: true }
  /** `inLayout`: the same change to the node's layout, with stand-ins. A list is added to the one that is there. */
  | {
      of: 'node';
      path: readonly string[];
      node?: string;
      value: Value | readonly string[];
      inLayout?: { path: readonly string[]; value: unknown };
    }
  /** A new first line of pg_hba. */
  | { of: 'hba'; nodes: readonly string[]; rule: HbaRule; value: string }
  | ({ of: 'proxy' } & ProxyEdit)
  /** A key of the node's systemd unit, with times in seconds. `device` is that of its watchdog. */
  | { of: 'unit'; node: string; key: UnitKey; value: Value }
  /** What a person has to do, as an imperative. `sets` has the settings that it names, and `setting` the one whose lines change. */
  | { of: 'hand'; value: string; sets?: Values; setting?: ProgramSetting };

/** The edits that change what the user has written. */
export function changing(edits: readonly Edit[]): Edit[] {
  return edits.filter((edit) => !('isRestated' in edit));
}

export function byHand(remedy: string, setting?: ProgramSetting): Edit {
  return { of: 'hand', value: remedy, ...(setting && { setting }) };
}

/** "`mode: required` under watchdog". Typed as it reads, a key with dots would be another key, which Patroni ignores. */
export function formatYamlPair(path: readonly string[], value: Value): string {
  const text = String(value);
  const typed = /^[\w.]+$|^\[[\w, ]*\]$/.test(text)
    ? text
    : stringify(value, { lineWidth: 0, singleQuote: true }).trimEnd();
  return `\`${path.at(-1)}: ${typed}\`${path.length > 1 ? ` under ${path.slice(0, -1).join('.')}` : ''}`;
}

/** A person sets keys of a YAML file. `remedy` ends the sentence: where they go, and what puts them in force. */
export function setByHand(sets: Values, remedy: string): Edit {
  const pairs = Object.entries(sets).map(([key, value]) => formatYamlPair(key.split('.'), value));
  return { of: 'hand', value: `set ${formatList(pairs)} ${remedy}`, sets };
}

export function setUnit({ name }: { name: string }, key: UnitKey, value: Value): Edit {
  return { of: 'unit', node: name, key, value };
}

/** Sets a key of the dynamic configuration: `postgresql.use_pg_rewind`. */
export function setDynamic(key: string, value: Value): Edit {
  return { of: 'dynamic', path: key.split('.'), value };
}

/** Switches a tag by the key that the node has: `patroni --validate-config` refuses a tag beside its priority. */
export function switchTag(tags: Mapping | undefined, node: string, tag: 'nofailover' | 'nosync', isOn: boolean): Edit {
  const priority = `${tag.slice(2)}_priority`;
  return tags && priority in tags && !(tag in tags)
    ? { of: 'node', node, path: ['tags', priority], value: Number(!isOn) }
    : { of: 'node', node, path: ['tags', tag], value: isOn };
}

/** Gives the check `old` another path, and has it expect 200. */
export function setCheck(port: ProxySetting['port'], old: string, uri: string, isSent: Sent = false): Edit {
  const method = old === NO_HTTP_CHECK ? 'GET' : old.split(' ')[0];
  const form = { isSent, hasWrongExpect: old.includes(' expect ') };
  return { of: 'proxy', port, option: 'check', value: `${method} ${uri}`, form };
}

export function setProxy(port: ProxySetting['port'], option: ProxySetting['option'], value: string): Edit {
  return { of: 'proxy', port, option, value };
}
