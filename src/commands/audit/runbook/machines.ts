import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { shellQuoted } from '../../../core/shell.js';
import type { HostAccess, NodeFacts } from '../../../targets/import/hosts/facts.js';
import { labelOf, type Input } from '../input.js';
import { configPathOf, hostOf } from './copies.js';
import { ctlPrefix, restAccessOf, statusWords } from './rest-access.js';
import { HERE, words } from './shell.js';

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

/** Of hosts that were read, a member that none of them runs has no machine. */
export function machinesOf(input: Input, nodes: readonly string[]): Machine[] {
  const { hosts, onHosts, nodes: files } = input.imported?.read ?? {};
  return nodes.flatMap((node) => {
    const facts = onHosts?.get(node);
    if (hosts && !facts) return [];
    const own = files?.get(node)?.values;
    const written = (...path: string[]): string =>
      scalarText(valueAt(own ?? [...(files?.values() ?? [])][0]?.values, path));
    const listen = written('restapi', 'listen') || ':REST_PORT';
    // Another node's file tells only the port.
    const address = listen.replace(own ? /^(0\.0\.0\.0|\*|\[?::\]?)?:(?=\w+$)/ : /^.*:/, 'localhost:');
    const host = facts?.host.name ?? hostOf(input, node);
    return {
      node,
      member: facts ? labelOf(input, node) : host,
      host,
      unit: facts?.unit?.name ?? 'patroni.service',
      user: facts?.user ?? 'postgres',
      device: facts?.watchdog?.path ?? (written('watchdog', 'device') || '/dev/watchdog'),
      status: [
        ...asUser(facts),
        ...statusWords(restAccessOf(input, own ? node : undefined), address, facts ? facts.python : 'python3'),
      ],
      facts,
    };
  });
}

function asUser(facts: NodeFacts | undefined): string[] {
  return facts ? ['runuser', '-u', facts.user, '--'] : [];
}

/** The host and the words of patronictl, and of the Python beside it. Without a node's file, they run where the shell is. */
export function controlOf(
  input: Input,
  args: readonly string[],
): { host: string; patronictl: string[]; python: string[] } {
  const { onHosts = [], nodes } = input.imported?.read ?? {};
  const [[node, facts] = []] = onHosts;
  const prefix = ctlPrefix(restAccessOf(input, node), args);
  if (!facts) {
    const [first] = nodes?.keys() ?? [];
    const patronictl = [...prefix, 'patronictl', '-c', configPathOf(input), ...args];
    return { host: first === undefined ? HERE : hostOf(input, first), patronictl, python: ['python3'] };
  }
  // Of Patroni's variables it gets only the paths of certificates, since others may be secrets.
  const paths = facts.env.flatMap(({ name, value }) =>
    /_(CACERT|CERT|KEY|(CA|CERT|KEY)FILE)$/.test(name) && value.startsWith('/') ? `${name}=${value}` : [],
  );
  const start = [...asUser(facts), ...(paths.length > 0 ? ['env', ...paths] : []), ...prefix];
  const python = [...asUser(facts), facts.python ?? 'python3'];
  return { host: facts.host.name, patronictl: [...start, ...facts.patronictl, ...args], python };
}

export function patronictl(input: Input, args: readonly string[]): string {
  const { host, patronictl: command } = controlOf(input, args);
  return words('on', host, ...command);
}

/** The arms of a `case` over the names of hosts, which run `$line` there. */
export function loginArms({ imported }: Input, machines: readonly Machine[]): string[] {
  const hosts = imported?.read.hosts;
  if (!hosts) {
    const guesses = machines.map(({ host }) => `${host}) ssh -- ${host} "$line" ;;`);
    return [...guesses, `${HERE}) sh -c "$line" ;;`, '*) ssh -- "$host" "$line" ;;'];
  }
  const armOf = ({ name, ssh, isRoot }: HostAccess): string =>
    `${shellQuoted(name)}) ${words('ssh', ...ssh, ...(isRoot ? [] : ['sudo', '-n']))} "$line" ;;`;
  return [...new Set([...hosts.nodes, ...hosts.proxies].map(({ host }) => armOf(host))), '*) false ;;'];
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
