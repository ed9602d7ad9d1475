import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { shellQuoted } from '../../../core/shell.js';
import type { NodeFacts } from '../../../cluster/source/host-facts.js';
import { ctlPrefix, statusWords, type RestAccess } from './rest-access.js';
import { words } from './shell.js';
import type { Identity, Site } from './site.js';

/** The hosts that a runbook's commands reach. With `--ssh` they were read; otherwise they are guesses. */

export interface Machine {
  /** The twin's name for the node. */
  node: string;
  member: string;
  /** What follows `on`. */
  host: string;
  unit: string;
  user: string;
  device: string;
  /** The words that print the answer of its own REST API. */
  status: string[];
  facts?: NodeFacts | undefined;
}

/** `own` is the node's configuration. Without it, that of the `other` node tells the port and the device. */
export function describeMachine(
  names: Pick<Machine, 'node' | 'member' | 'host' | 'facts'> & { unit?: string | undefined },
  access: RestAccess,
  own: unknown,
  other?: unknown,
): Machine {
  const { facts } = names;
  const written = (...path: string[]): string => scalarText(valueAt(own ?? other, path));
  const listen = written('restapi', 'listen') || ':REST_PORT';
  const address = listen.replace(own ? /^(0\.0\.0\.0|\*|\[?::\]?)?:(?=\w+$)/ : /^.*:/, 'localhost:');
  return {
    ...names,
    unit: facts?.unit?.name ?? names.unit ?? 'patroni.service',
    user: facts?.user ?? 'postgres',
    device: facts?.watchdog?.path ?? (written('watchdog', 'device') || '/dev/watchdog'),
    status: [...asUser(facts), ...statusWords(access, address, facts ? facts.python : 'python3')],
  };
}

function asUser(facts: NodeFacts | undefined): string[] {
  return facts ? ['runuser', '-u', facts.user, '--'] : [];
}

/** Without `--group`, patronictl lists and restarts the members of all groups of Citus (ctl.py, get_all_members). */
export function withGroup(args: readonly string[], { group }: Pick<Identity, 'group'>): string[] {
  return group === undefined ? [...args] : [...args, '--group', String(group)];
}

/** The host and the words of patronictl, and of the Python beside it. */
export function controlOf(
  { control: { host, facts, access, configPath }, identity }: Site,
  command: readonly string[],
): { host: string; patronictl: string[]; python: string[] } {
  const args = withGroup(command, identity);
  const prefix = ctlPrefix(access, args);
  const config = configPath === undefined ? [] : ['-c', configPath];
  if (!facts) return { host, patronictl: [...prefix, 'patronictl', ...config, ...args], python: ['python3'] };
  // Of Patroni's variables it gets only the paths of certificates, since others may be secrets.
  const paths = facts.env.flatMap(({ name, value }) =>
    /_(CACERT|CERT|KEY|(CA|CERT|KEY)FILE)$/.test(name) && value.startsWith('/') ? `${name}=${value}` : [],
  );
  const start = [...asUser(facts), ...(paths.length > 0 ? ['env', ...paths] : []), ...prefix];
  const python = [...asUser(facts), facts.python ?? 'python3'];
  return { host, patronictl: [...start, ...facts.patronictl, ...args], python };
}

export function patronictl(site: Site, args: readonly string[]): string {
  const { host, patronictl: command } = controlOf(site, args);
  return words('on', host, ...command);
}

/** Runs each machine's commands in turn, and ends at the first failure. The leader may have changed since the audit. */
export function leaderLast(machines: readonly Machine[], commands: (machine: Machine) => string[]): string[] {
  if (machines.length < 2) return machines.flatMap(commands);
  return [
    [
      `( for member in $(leader_last ${words(...machines.map(({ member }) => member))}); do case $member in`,
      ...machines.map((one) => `  ${shellQuoted(one.member)}) ${commands(one).join(' && ')} ;;`),
      '  *) false ;;',
      'esac || exit; done )',
    ].join('\n'),
  ];
}
