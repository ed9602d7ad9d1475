import { Help, type Command, type Option } from 'commander';

/** Names by heading, both in the order of `--help`. */
type Groups = Readonly<Record<string, string>>;

const COMMANDS: Groups = {
  'Everyday commands:': 'run campaign audit drill',
  'Find and check scenarios:': 'list validate',
  'Get a cluster to try, and clean up:': 'samples lab up down heal',
  'Copy or watch your own cluster:': 'import watch hatest',
  'Compare and search:': 'matrix bisect explore',
  'Read stored runs:': 'replay report merge',
  'Prepare machines:': 'setup doctor worker swarm',
};

const OPTIONS: Groups = {
  'Running test clusters:': 'list show',
  'Your limits:': 'rto rpo client-timeout accept accept-file with-fix fail-on',
  'What to run:':
    'for faults shrink shrink-for static drills all tag only shard runs rounds seed bail resume allow-commands',
  'Your application:': 'app url clients',
  'What to compare:': 'suites good bad matrix against baseline max-regression save-baseline',
  'Your cluster:':
    'patroni show-config haproxy pgbouncer etcd keepalived vip-manager env-file inventory extra-vars nodes watchdog entry site via dcs host route',
  'The test cluster:': 'config set stack topology profile replication tls routes attach reuse-stacks keep setup',
  'Data and background load:': 'data extension locale background background-clients background-script wal-to-replay',
  'Versions:': 'running suite versions patroni-source',
  'Your own compose project, hosts or pods:':
    'compose ssh ssh-config cluster kube context kubeconfig tools-image map dsn allow-faults dry-run power-off power-on',
  'Several runs at a time:': 'workers swarm queue keep-all',
  'Login to PostgreSQL:': 'user dbname password no-password sslmode',
  "TLS of Patroni's REST API:": 'cacert cert key insecure',
  'TLS of etcd:': 'dcs-cacert dcs-cert dcs-key',
  'The load:': 'rate read-only table drop duration connect-timeout statement-timeout',
  'Output:': 'out output force interval junit sarif json events print-cluster verbose help-all',
};

/** A list up to this length is read faster without headings. */
const SHORT_LIST = 6;

/** Commander's `Help.groupItems`, by task. An option stands under the same heading in every command. */
export function groupItems<T extends Command | Option>(
  all: T[],
  visible: T[],
  headingOf: (item: T) => string,
): Map<string, T[]> {
  if (visible.length <= SHORT_LIST) return new Help().groupItems(all, visible, headingOf);
  const table = visible.some((item) => 'commands' in item) ? COMMANDS : OPTIONS;
  const groups = Object.entries(table).map(([heading, names]): [string, T[]] => [
    heading,
    names.split(' ').flatMap((name) => visible.filter((item) => item.name() === name)),
  ]);
  const others = visible.filter((item) => !groups.some(([, items]) => items.includes(item)));
  return new Map([...groups, ['More:', others]]);
}
