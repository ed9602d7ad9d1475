import type { FileLine } from '../../../core/user-text.js';
import type { EnvEntry } from '../../../cluster/source/env-file.js';
import { intendedFlag } from '../../../cluster/topology/programs/etcd/file.js';
import { isSwitch } from '../../../cluster/topology/programs/etcd/flags.js';
import type { Written } from './source.js';

/** Reads the words after `etcd` as Go's package `flag` does. */
export function parseFlags(words: readonly FileLine[]): Written[] {
  const settings: Written[] = [];
  for (let at = 0; at < words.length; at += 1) {
    const { text = '', path = '', line = 1 } = words[at] ?? {};
    const [, name, value] = /^--?([^=-][^=]*)(?:=(.*))?$/s.exec(text) ?? [];
    const next = words[at + 1]?.text;
    const takesNext = name !== undefined && value === undefined && !isSwitch(name) && next?.startsWith('--') === false;
    if (takesNext) at += 1;
    settings.push(
      name === undefined
        ? { way: 'argument', name: '', value: text, path, line }
        : { way: 'flag', name, value: takesNext ? next : value, path, line },
    );
  }
  return settings;
}

/** Returns the ETCD_ variables in force. etcd ignores an empty one, and no file tells a specifier such as %H. */
export function pickVariables(entries: readonly EnvEntry[]): Written[] {
  return entries
    .filter((one) => /^ETCD_\w+$/.test(one.name) && entries.findLast(({ name }) => name === one.name) === one)
    .filter(({ value }) => !/^(%\w)?$/.test(value))
    .map(({ name, value, file: path, line }) => ({ way: 'variable', name, value, path, line }));
}

/** Whether a variable is meant for etcd, unlike a placeholder such as ETCD_HOST_IP. */
export function isEtcdVariable(entry: EnvEntry): boolean {
  return pickVariables([entry]).some((one) => intendedFlag(one));
}
