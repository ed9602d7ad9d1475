import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Objectives } from '../rule.js';

/** Every password of the sample begins with it. */
export const SECRET = 'sample-secret';
export const OBJECTIVES: Objectives = { rtoMs: 45_000, rpoMs: 0 };

export type Change = (text: string, file: string) => string;

/** How a configuration differs from the sound one in compose/examples/audit. */
export interface Variation {
  change?: Change;
  nodes?: number;
  /** The texts of further files. */
  env?: string;
  pgbouncer?: string;
  entry?: 'pgbouncer';
  objectives?: Objectives;
}

export interface ClusterFiles {
  patroni: string[];
  haproxy: string;
  envFile?: string[];
  pgbouncer?: string;
  entry?: 'pgbouncer';
}

/** In the named files, or else in all. */
export function replace(old: string | RegExp, now: string, ...files: string[]): Change {
  return (text, file) => (files.length === 0 || files.includes(file) ? text.replaceAll(old, now) : text);
}

/** Adds a line above the one that begins with `start`, as its sibling. */
export function above(start: string, line: string, ...files: string[]): Change {
  return replace(new RegExp(`^( *)${start}`, 'gm'), `$1${line}\n$&`, ...files);
}

/** Removes the lines that match. */
export function drop(pattern: string, ...files: string[]): Change {
  return replace(new RegExp(`^.*(${pattern}).*\n`, 'gm'), '', ...files);
}

export function all(...changes: Change[]): Change {
  return (text, file) => changes.reduce((before, change) => change(before, file), text);
}

/** Adds a port for reads with these lines as its check. */
export function readPort(...check: string[]): Change {
  const servers = [1, 2, 3].map((node) => `server read${node} 192.0.2.1${node}:5432 check port 8008`);
  const lines = ['bind *:5001', ...check, 'default-server inter 1s on-marked-down shutdown-sessions', ...servers];
  return replace(/$/g, `\nlisten reads\n${lines.map((line) => `    ${line}\n`).join('')}`, 'haproxy.cfg');
}

/** Writes the files of the sample, or of a variation, and returns their paths as options of an audit. */
export function writeCluster(
  directory: string,
  { change = all(), nodes = 3, env, pgbouncer, entry }: Variation = {},
): ClusterFiles {
  const write = (file: string, text = change(sampleText(file), file)): string => {
    writeFileSync(join(directory, file), text);
    return join(directory, file);
  };
  return {
    patroni: Array.from({ length: nodes }, (_none, index) => write(`db${index + 1}.yml`)),
    haproxy: write('haproxy.cfg'),
    ...(env === undefined ? {} : { envFile: [write('etcd.env', env)] }),
    ...(pgbouncer === undefined ? {} : { pgbouncer: write('pgbouncer.ini', pgbouncer) }),
    ...(entry && { entry }),
  };
}

/** As `writeCluster`, with the unit that restarts HAProxy. Without it, an RTO is a question. */
export function writeWithUnit(directory: string, variation: Variation = {}): ClusterFiles & { paths: string[] } {
  const unit = join(directory, 'haproxy.service');
  writeFileSync(unit, sampleText('haproxy.service'));
  return { ...writeCluster(directory, variation), paths: [unit] };
}

/** With a retry_timeout that is long enough without failsafe mode, so that a variation without it gets no second warning. */
export function sampleText(file: string): string {
  return readWithoutReadPort(file).replace('retry_timeout: 6', 'retry_timeout: 9');
}

/** A file of the sample, for a test that adds its own port for reads or needs none. */
export function readWithoutReadPort(file: string): string {
  const text = readFileSync(new URL(`../../../compose/examples/audit/${file}`, import.meta.url), 'utf8');
  return text.replace(/\nlisten reads\n.*/s, '');
}
