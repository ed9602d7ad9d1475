import { UsageError, type Advice } from '../../core/errors.js';

const exec = (container: string, command: string): string => `kubectl exec POD ${container}-- ${command}`;
const THEN = 'Then give --show-config config.yml.';

function fromPod(container = '', patronictl = 'patronictl'): Advice {
  const command = exec(container && `-c ${container} `, `${patronictl} show-config > config.yml`);
  const hint = `Read the pods with --kube NAMESPACE/CLUSTER, or ask one for what is in force: \`${command}\`. ${THEN}`;
  return { hint, advises: ['--kube', '--show-config'] };
}

function fromHosts(file: string): Advice {
  const hint = `Name the folder of the Ansible playbook, and add --inventory FILE. Or read the hosts with --ssh HOSTS, or give ${file} of each.`;
  return { hint, advises: ['--inventory', '--ssh'] };
}

/** How to get what a template of that file becomes. */
export function adviseOnTemplate(text: string, file: string): Advice {
  return /\.(Values|Release)\b/.test(text) ? fromPod() : fromHosts(file);
}

export const PATRONI_FILE = '/etc/patroni/patroni.yml';

const group = (name: string): RegExp => new RegExp(`^[ {-]*"?apiVersion"?: *["']?${name}/`, 'm');

const giveAs = (flag: string): Advice => ({ hint: `Give it as ${flag} FILE.`, advises: [flag] });

/** The files that have an option of their own. */
const OTHER_SOURCES: readonly [sign: RegExp, kind: string, advice: Advice][] = [
  [/^\[(databases|pgbouncer)\]/m, 'a pgbouncer.ini', giveAs('--pgbouncer')],
  [
    /^(initial-cluster|data-dir|listen-client-urls|heartbeat-interval|election-timeout):/m,
    "etcd's YAML file",
    giveAs('--etcd'),
  ],
  [/^(trigger-key|dcs-endpoints):/m, "vip-manager's file", giveAs('--vip-manager')],
  [/^[ \t]*vrrp_instance\s/m, 'a keepalived.conf', giveAs('--keepalived')],
];

/** What a text is and which option takes it, if it is such a file or a patroni.yml. */
export function describeOtherSource(text: string): string | undefined {
  const [, kind, advice] = OTHER_SOURCES.find(([sign]) => sign.test(text)) ?? [];
  if (kind !== undefined) return `${kind}. ${advice?.hint}`;
  const first = text.split('\n').find((line) => !/^\s*(#|---|$)/.test(line)) ?? '';
  return /^[\w-]+:(\s|$)/.test(first) ? 'YAML. Give it as --patroni FILE or --etcd FILE.' : undefined;
}

type Kind = [sign: RegExp, kind: string, advice?: Advice];

const COMPOSE = /^services:(?=[^]*\b(image|build|extends)["']? *:)/m;
/** An override of Compose, or the file of a hosting service. */
const SERVICES = /^services:/m;

const OF_KUBERNETES: readonly Kind[] = [
  [group('acid\\.zalan\\.do'), "a Kubernetes manifest of Zalando's operator (kind postgresql)", fromPod('postgres')],
  [
    group('[\\w.-]*crunchydata\\.com'),
    "a Kubernetes manifest of Crunchy's operator (kind PostgresCluster)",
    fromPod('database'),
  ],
  [
    group('pg(v2)?\\.percona\\.com'),
    "a Kubernetes manifest of Percona's operator (kind PerconaPGCluster)",
    fromPod('database'),
  ],
  [group('stackgres\\.io'), 'a Kubernetes manifest of StackGres (kind SGCluster)', fromPod('patroni')],
  [
    group('postgresql\\.cnpg\\.io'),
    'a Kubernetes manifest of CloudNativePG',
    { hint: 'That operator does not use Patroni.' },
  ],
  [
    /^(- |\{? *")?kind"?: *["']?(?<kind>ConfigMap|StatefulSet)/m,
    'a Kubernetes manifest',
    fromPod('', 'patronictl -c FILE'),
  ],
  [/^(- |\{? *")?kind"?: *["']?(?<kind>[A-Z]\w{1,40})/m, 'a Kubernetes manifest', fromPod('', 'patronictl -c FILE')],
  [
    /^(apiVersion|replicaCount|image|(full)?nameOverride|persistentVolumes?|persistence|configGeneral):/m,
    'a file of a Helm chart',
    fromPod('', 'patronictl -c FILE'),
  ],
];

/** The first row that matches holds. Without a hint, the file is Ansible's. */
const KINDS: readonly Kind[] = [
  ...OF_KUBERNETES,
  [
    COMPOSE,
    'a Compose file',
    {
      hint: 'Give it without an option, or name its folder. Or give the URL of a running Patroni, or read hosts with --ssh HOSTS.',
      advises: ['--ssh'],
    },
  ],
  [
    SERVICES,
    'a list of services without an image or a build',
    { hint: 'If it overrides a Compose file, name its folder. Or read hosts with --ssh HOSTS.', advises: ['--ssh'] },
  ],
  [/^- (hosts|import_playbook|block|ansible\.[\w.]+):/m, 'an Ansible playbook'],
  // Below a key, any list may have names.
  [/^([ \t]*(#.*|---.*)?\r?\n)*- name:/, 'an Ansible playbook'],
  [/^\$ANSIBLE_VAULT|^(patroni|postgresql|pg|etcd|dcs|haproxy|ansible)_\w+:/m, 'variables of Ansible'],
  ...OTHER_SOURCES,
  [
    /^\[Service\]/m,
    'a unit of systemd',
    { hint: "Give the file that its ExecStart names, or etcd's unit as --etcd FILE.", advises: ['--etcd'] },
  ],
  [
    /^\[[\w.-]+(:\w+)?\][^\S\n]*(#.*)?$|^[^#\n]*\bansible_(ssh_)?host\b|^all:|^ +children:|^ +hosts: *\n +[\w.-]+: *$/m,
    'an Ansible inventory',
  ],
  [
    /^patroni:/m,
    'values of a Helm chart or variables of Ansible',
    {
      hint: `${fromPod().hint} With Ansible: ${fromHosts(PATRONI_FILE).hint}`,
      advises: ['--kube', '--show-config', '--inventory', '--ssh'],
    },
  ],
];

/** The tool that a YAML file or a unit belongs to, and how to get the files that an import reads. */
export function foreignKindOf(
  text: string,
): (Advice & { kind: string; runsIn: 'pods' | 'containers' | undefined }) | undefined {
  const row = KINDS.find((one) => !OTHER_SOURCES.some((other) => other === one) && one[0].test(text));
  if (!row) return undefined;
  const runsIn = OF_KUBERNETES.includes(row) ? 'pods' : [COMPOSE, SERVICES].includes(row[0]) ? 'containers' : undefined;
  return { kind: row[1], ...(row[2] ?? fromHosts(PATRONI_FILE)), runsIn };
}

/** What only the expected file has at the start of a line. */
const OWN_SIGN = /^((scope|restapi|bootstrap|ttl|loop_wait):|(global|defaults)\s*$|(listen|frontend|backend) )/m;

/** @throws UsageError with `code` for a script that was given in place of a program's file, which `expected` names. */
export function refuseScript(text: string, path: string, expected: string, code: string): void {
  if (/^#!.*\b(ba|da|a|z)?sh\b/.test(text))
    throw new UsageError(`${path}:1:1: expected ${expected}, got a script`, {
      code,
      hint: 'Give the file that the program reads, as it is after the script has run. If there is none, write its settings into one.',
    });
}

/**
 * Recognises files of the tools that deploy Patroni. `usualPath` is where hosts have the expected file.
 * @throws UsageError with `code`, and with the command that gets what is needed.
 */
export function refuseForeignFile(text: string, path: string, usualPath: string, code: string): void {
  const expected = `a ${usualPath.split('/').at(-1)}`;
  refuseScript(text, path, expected, code);
  if (OWN_SIGN.test(text)) return;
  for (const [sign, kind, advice = fromHosts(usualPath)] of KINDS) {
    const found = sign.exec(text);
    if (!found) continue;
    const line = text.slice(0, found.index).split('\n').length;
    const named = found.groups?.['kind'] === undefined ? kind : `${kind} (kind ${found.groups['kind']})`;
    const isProxyInPod = usualPath !== PATRONI_FILE && advice.advises?.includes('--kube');
    throw new UsageError(`${path}:${line}:1: expected ${expected}, got ${named}`, {
      code,
      ...(isProxyInPod ? { hint: `Get it from the proxy's pod: \`${exec('', 'cat FILE > haproxy.cfg')}\`.` } : advice),
    });
  }
}
