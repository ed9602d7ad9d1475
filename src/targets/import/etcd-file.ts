import { basename } from 'node:path';
import { listOf } from '../../cluster/components/patroni/node-config.js';
import { parsePyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { scalarText, sectionOf } from '../../cluster/components/patroni/values.js';
import type { Change } from '../../cluster/topology/changes.js';
import { UsageError } from '../../core/errors.js';
import { nearest } from '../../core/nearest.js';
import { readUserText } from '../../core/user-text.js';
import { parseEnvFile, type EnvEntry } from './env-file.js';
import { isLocal, parseEndpoints } from './layout/addresses.js';
import { refuseStatements } from './placeholders.js';

/** The settings of etcd that an import reads, with etcd's defaults. The timers come first. */
export const ETCD_DEFAULTS = { 'heartbeat-interval': '100', 'election-timeout': '1000', 'initial-cluster': '' };

const KEYS = [...Object.keys(ETCD_DEFAULTS), 'name', 'advertise-client-urls'];
const OWN_KEY = /^(initial-|(listen|advertise)-\w+-urls$|data-dir$|heartbeat-interval$|election-timeout$)/;
const INVALID = { code: 'IMPORT_ETCD' };

export function etcdVariable(key: string): string {
  return `ETCD_${key.toUpperCase().replaceAll('-', '_')}`;
}

/**
 * The YAML file of `etcd --config-file` as the variables that mean the same, the timers first.
 * @throws UsageError for another kind of file, and for a timer with which etcd does not start.
 */
export function parseEtcdFile({ path, text }: { path: string; text: string }, changes: Change[]): EnvEntry[] {
  refuseStatements(text, path, INVALID.code);
  const { value: root, at } = parsePyYaml(path, text);
  const values = sectionOf(root);
  const written = Object.keys(values);
  if (!written.some((key) => OWN_KEY.test(key)))
    throw new UsageError(
      `${path}:1:1: expected etcd's YAML file, with a key such as initial-cluster, got none`,
      INVALID,
    );
  for (const key of written.filter((one) => !KEYS.includes(one.toLowerCase()))) {
    const meant = KEYS.find((one) => one === key.replaceAll('_', '-')) ?? nearest(key, KEYS.slice(0, 2))[0];
    if (meant !== undefined)
      changes.push({ at: `${basename(path)}:${at([key]).line}`, was: key, why: `left out: etcd reads only ${meant}` });
  }
  const defaults: Record<string, string> = ETCD_DEFAULTS;
  return KEYS.map((wanted) => {
    // Go's decoder ignores the case of keys.
    const key = written.findLast((one) => one.toLowerCase() === wanted) ?? wanted;
    const { line, column } = at([key]);
    const value = values[key] ?? undefined;
    if (defaults[wanted] && value !== undefined && !Number.isInteger(value))
      throw new UsageError(
        `${path}:${line}:${column}: expected milliseconds without a unit or quotes for ${key}`,
        INVALID,
      );
    return { name: etcdVariable(wanted), key, value: scalarText(value ?? defaults[wanted]), file: path, line };
  });
}

/** The twin has the timers of the first member. Notes where another differs. */
export function noteOtherTimers(members: readonly (readonly EnvEntry[])[], changes: Change[]): void {
  for (const [index, { name, key = name, value, file }] of members.flatMap((own) => [...own.slice(0, 2).entries()])) {
    const taken = members[0]?.[index]?.value;
    if (value !== taken) changes.push({ at: file, was: `${key}=${value}`, why: `changed: the twin has ${taken}` });
  }
}

/**
 * The variables of etcd, from the files of `--etcd` or else from the env files. A member's file may have variables too.
 * @throws UsageError
 */
export async function readEtcdFiles(
  paths: readonly string[],
  env: readonly EnvEntry[],
  changes: Change[],
): Promise<readonly EnvEntry[]> {
  if (paths.length === 0) return env;
  const members: EnvEntry[][] = [];
  for (const path of paths) {
    const text = await readUserText(path, "etcd's file");
    const isYaml = !/^\s*(export\s+)?ETCD_\w+=/m.test(text);
    members.push(isYaml ? parseEtcdFile({ path, text }, changes) : inOrder(parseEnvFile(text, path), path));
  }
  noteOtherTimers(members, changes);
  for (const { name, file, line } of env.filter((one) =>
    Object.keys(ETCD_DEFAULTS).map(etcdVariable).includes(one.name),
  ))
    changes.push({
      at: `${basename(file)}:${line}`,
      was: name,
      why: 'left out: with its own file, etcd ignores variables',
    });
  const lists = members.flatMap((own) => own.slice(2, 3)).map((list) => withClientHosts(list, members));
  return [...(members[0]?.slice(0, 2) ?? []), ...lists];
}

/** As `parseEtcdFile` gives them. */
function inOrder(entries: readonly EnvEntry[], file: string): EnvEntry[] {
  const defaults = Object.values(ETCD_DEFAULTS);
  return KEYS.map(etcdVariable).map(
    (name, index) =>
      entries.findLast((one) => one.name === name) ?? { name, value: defaults[index] ?? '', file, line: 1 },
  );
}

/** Members may have a network of their own. Patroni knows them by the addresses that they give their clients. */
function withClientHosts(list: EnvEntry, members: readonly (readonly EnvEntry[])[]): EnvEntry {
  const pairs = listOf(list.value).map((pair) => {
    const [name] = pair.split('=');
    const [, , , , urls] = members.find(([, , , own]) => own?.value === name) ?? [];
    const url = listOf(urls?.value).find((one) => parseEndpoints(one).some(({ host }) => !isLocal(host)));
    return url && `${name}=${url}`;
  });
  return pairs.every(Boolean) ? { ...list, value: pairs.join(',') } : list;
}
