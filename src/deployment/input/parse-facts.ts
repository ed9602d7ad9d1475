import { InvalidArgumentError } from 'commander';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import type { Facts } from '../../cluster/source/facts.js';

/** The facts that no file of a cluster tells, as options state them. `--help` loads this file. Each parser throws InvalidArgumentError. */

/** As in topology/custom-parts.ts, which `--help` must not load. */
const MOST_NODES = 9;

export function parseWatchdog(text: string): NonNullable<Facts['watchdog']> {
  const word = text.trim().toLowerCase();
  if (word === 'present' || word === 'absent') return word;
  throw new InvalidArgumentError('Expected present or absent.');
}

export function parseEntry(text: string): NonNullable<Facts['entry']> {
  const entry = (['haproxy', 'pgbouncer'] as const).find((one) => one === text.trim().toLowerCase());
  if (entry) return entry;
  throw new InvalidArgumentError('Expected haproxy or pgbouncer.');
}

/** Adds to what earlier uses of the option have said. The hosts may be a list in JSON, as the file of answers gives it. */
export function parseSite(text: string, before: Facts['site'] = {}): NonNullable<Facts['site']> {
  const [, name = '', list = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  const [site, hosts] = [name.trim(), list.split(/[\s,"]+|^\[|]$/).filter(Boolean)];
  if (site === '' || site === 'NAME' || hosts.length === 0 || hosts.includes('HOSTS'))
    throw new InvalidArgumentError('Expected the name of a site with its hosts: east=192.0.2.21,haproxy.');
  return { ...before, [site]: [...(Object.hasOwn(before, site) ? (before[site] ?? []) : []), ...hosts] };
}

export function parseNodes(text: string): number {
  if (/^\d+$/.test(text.trim()) && Number(text) >= 1 && Number(text) <= MOST_NODES) return Number(text);
  throw new InvalidArgumentError(`Expected a number from 1 to ${MOST_NODES}.`);
}

/** Adds to what earlier uses of the option have said. A switch, a number or JSON keeps its type. */
export function parseExtraVars(text: string, before: Record<string, unknown> = {}): Record<string, unknown> {
  const [, name, value = ''] = /^([A-Za-z_][\w.]*)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === 'VALUE')
    throw new InvalidArgumentError('Expected a name with its true value: use_tls=true.');
  return { ...before, [name]: parseValue(value) };
}

function parseValue(text: string): unknown {
  if (/^(true|yes|false|no)$/i.test(text)) return /^[ty]/i.test(text);
  try {
    const value: unknown = JSON.parse(text);
    // The release 16.10 is not 16.1.
    return typeof value === 'number' && String(value) !== text ? text : value;
  } catch {
    return text;
  }
}

/** A package's revision may follow. A bug comes and goes with a patch release, so "3.0" is not enough. */
const RUNNING =
  /^(?:(haproxy|pgbouncer|patroni|etcd|vip-manager)=v?(\d+\.\d+\.\d+)|(postgresql)=([1-9]\d(?:\.\d+)?))(?:[-+~][\w.+~-]+)?$/;

/** Adds to what earlier uses of the option have said. @throws InvalidArgumentError */
export function parseRunning(text: string, before: Running = {}): Running {
  return text.split(',').reduce((all, pair) => {
    const [program, version] = RUNNING.exec(pair.trim().toLowerCase())?.slice(1).filter(Boolean) ?? [];
    if (program === undefined)
      throw new InvalidArgumentError(
        'Expected full versions of these programs: haproxy=3.0.11,patroni=4.0.7,postgresql=17,etcd=3.5.16,vip-manager=4.0.0,pgbouncer=1.24.1.',
      );
    if (program in all) throw new InvalidArgumentError(`Expected one version of ${program}, got two.`);
    return { ...all, [program]: version };
  }, before);
}
