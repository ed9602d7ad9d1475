import { shellQuoted } from '../../../core/shell.js';
import type { Operation } from '../../../scenario/steps/operations.js';
import { awaitCycle } from './dynamic-steps.js';
import { leaderLast, patronictl } from './machines.js';
import { words, type Instruction } from './shell.js';
import type { ComposeSite, Site } from './site.js';

/** The steps that differ in a Compose project: it has no systemd, and PostgreSQL ends with its container. */

/** Signals only Python, since a wrapper such as `sh -c` would end, and the container with it. */
const HANG_UP = String.raw`for p in /proc/[0-9]*; do tr "\0" " " 2> /dev/null < $p/cmdline | grep -Eq "^[^ ]*python[^ ]* (-[^ ]* )*([^ ]*/)?patroni(\.py)? " && kill -HUP $(basename $p) && sent=1; done; test "$sent"`;
/** Only a master process reloads (`-W`, as the official image passes it). */
const IS_MASTER = String.raw`grep -qx haproxy /proc/1/comm && tr "\0" "\n" < /proc/1/cmdline | grep -qx -e -W`;

/** The host by which a command runs as root in a service. */
export function asRoot(service: string): string {
  return `root@${service}`;
}

/** The arms of `send`. */
export const COMPOSE_LOGINS = [
  'root@*) compose exec -T -u 0 "${host#root@}" sh -c "$line" ;;',
  '*) compose exec -T "$host" sh -c "$line" ;;',
];

export function defineComposeFunctions(site: Site, { options }: ComposeSite): Record<string, string | string[]> {
  return {
    compose: `${words('docker', 'compose', ...options)} "$@"`,
    recreate: 'compose up -d --no-deps --build --force-recreate "$1" < /dev/null',
    hang_up: `on "$1" sh -c ${shellQuoted(HANG_UP)} || fail "No Patroni was found in $1."`,
    reload_proxy: `if on "$1" sh -c ${shellQuoted(IS_MASTER)}; then on "$1" kill -USR2 1; else compose restart --no-deps "$1"; fi`,
    is_follower: 'name=$(leader) && test -n "$name" && test "$name" != "$1"',
    hand_over: `is_follower "$1" || { ${patronictl(site, ['switchover', '--force'])} && soon is_follower "$1" && soon all_healthy; }`,
  };
}

/** Returns the steps of an operation where they are not those for hosts. */
export function findComposeSteps(operation: Operation, site: Site, compose: ComposeSite): Instruction[] | undefined {
  const isOwnPause = site.stacks.before.layout?.paused !== true;
  switch (operation.do) {
    case 'reload-patroni':
      return [compose.recreates.nodes ? recreateStep(operation, site) : reloadStep(operation, site)];
    case 'restart-patroni':
      return [recreateStep(operation, site)];
    // A paused Patroni does not start PostgreSQL in a new container.
    case 'pause':
    case 'resume':
    case 'verify-device':
      return isOwnPause ? [] : undefined;
    case 'reload-haproxy':
      return [proxiesStep(site, compose)];
    default:
      return undefined;
  }
}

function reloadStep({ do: changes, nodes }: Operation & { nodes: string[] }, site: Site): Instruction {
  const own = site.machines.filter(({ node }) => nodes.includes(node));
  return {
    text: `Reload Patroni in ${own.map(({ host }) => host).join(', ')}, the leader last. No container restarts.`,
    commands: [...leaderLast(own, ({ host }) => [words('hang_up', host)]), awaitCycle(site)],
    changes,
  };
}

function recreateStep({ do: changes, nodes }: Operation & { nodes: string[] }, site: Site): Instruction {
  const own = site.machines.filter(({ node }) => nodes.includes(node));
  const text = [
    `Replace the containers of ${own.map(({ host }) => host).join(', ')}, one at a time and the leader last, after a switchover.`,
    'This also applies other changes of their services and images. A node whose data is not on a volume copies it anew.',
    'If a container is down, first run `recreate SERVICE` for it. No twin has rehearsed this step.',
  ];
  return {
    text: text.join(' '),
    early: ['not_paused', 'no_old_pending'],
    checks: ['not_paused', 'soon healthy_again', 'has_replica'],
    commands: leaderLast(own, ({ host, member }) => [
      words('hand_over', member),
      words('recreate', host),
      words('soon', 'says', host, '"state": "running"'),
      'soon all_healthy',
    ]),
    changes,
  };
}

function proxiesStep({ proxies }: Site, { recreates, shared }: ComposeSite): Instruction {
  const all = proxies.flatMap(({ host, paths }) => (host === undefined ? [] : { host, paths }));
  const own = all.filter(({ host }) => !shared.includes(host));
  const manual = all.filter(({ host }) => shared.includes(host));
  const text = [
    recreates.proxies
      ? "Replace HAProxy's containers, which ends their sessions."
      : "Check HAProxy's files, and reload it. Open sessions stay with the old process, so renew your applications' pools. An HAProxy without `-W` restarts instead, which ends them.",
    ...manual.map(({ host }) => `${host} runs other programs too: reload its HAProxy by hand.`),
  ];
  const check = ({ host, paths }: (typeof all)[number]): string =>
    words('on', host, 'haproxy', '-c', ...paths.flatMap((path) => ['-f', path]));
  return {
    text: text.join(' '),
    checks: recreates.proxies ? [] : all.map(check),
    commands: own.flatMap((one) => [
      words(recreates.proxies ? 'recreate' : 'reload_proxy', one.host),
      `soon ${check(one)}`,
    ]),
    changes: 'reload-haproxy',
    isByHand: manual.length > 0,
  };
}
