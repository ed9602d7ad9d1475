import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { shellQuoted } from '../../../core/shell.js';
import type { HostAccess, HostFacts, NodeFacts } from '../../../targets/import/hosts/facts.js';
import type { Edit } from '../../../verdict/rules/edit.js';
import type { Operation } from '../../../scenario/steps/operations.js';
import { labelOf } from '../input.js';
import type { Instruction, Setup } from './instructions.js';
import { onHost, patronictlOn, printLines } from './on-hosts.js';
import { ctlPrefix, curlWords, restAccessOf } from './rest-access.js';

/** The steps of a runbook for hosts that were read, with their own units, paths and users. */

const OPEN_FILES = 'ls -l /proc/[0-9]*/fd 2> /dev/null; true';
/** Prints the answer of a URL. Further arguments are a client certificate and its key. */
const GET =
  'import ssl, sys, urllib.request as u; c = ssl._create_unverified_context(); ' +
  'sys.argv[2:] and c.load_cert_chain(*sys.argv[2:]); print(u.urlopen(sys.argv[1], context=c).read())';

/** The lines of a node's drop-in. */
export function unitLines(edits: readonly Edit[], node: string): string[] {
  return edits.flatMap((edit) =>
    edit.of === 'unit' && edit.node === node && /^[A-Z]/.test(edit.key) ? `${edit.key}=${edit.value}` : [],
  );
}

function factsOf({ input: { imported } }: Setup, node: string): NodeFacts | undefined {
  return imported?.read.onHosts.get(node);
}

/** `usual` is the step for any hosts, and `words` are the arguments of its patronictl. */
export function instructionOnHosts(
  operation: Operation,
  setup: Setup,
  hosts: HostFacts,
  { usual, words }: { usual: Instruction; words: string[] },
): Instruction {
  const { input, standard } = setup;
  const names = 'nodes' in operation ? operation.nodes : standard.configuration.nodes.map(({ name }) => name);
  const isLeader = (node: string): number => Number(hosts.leader === labelOf(input, node));
  const unread = names.filter((node) => !factsOf(setup, node)?.unit).map((node) => labelOf(input, node));
  const each = (commands: (facts: NodeFacts, unit: string, node: string) => string[]): string[] =>
    names
      .toSorted((a, b) => isLeader(a) - isLeader(b))
      .flatMap((node) => {
        const facts = factsOf(setup, node);
        return facts?.unit ? commands(facts, facts.unit.name, node) : [];
      });
  const say = (commands: string[], text = usual.text): Instruction => ({ text, commands });
  const byUnit = (commands: string[], text = usual.text): Instruction =>
    say(
      commands,
      unread.length === 0 ? text : `${text} On ${unread.join(', ')} no unit is known: do the same by hand.`,
    );
  const ctl = (...all: string[][]): string[] =>
    all.flatMap((one) =>
      [...(input.imported?.read.onHosts ?? [])]
        .slice(0, 1)
        .map(([node, facts]) => patronictlOn(facts, one, ctlPrefix(restAccessOf(input, node), one))),
    );
  const loopS = Math.ceil(standard.configuration.patroni.loopWaitMs / 1000);
  const status = (check: string): string[] =>
    each((facts, _unit, node) => [`${statusCommand(facts, setup, node)} | ${check}`]);
  switch (operation.do) {
    case 'edit-unit':
      return byUnit(each(({ host }, unit, node) => unitCommands(host, unit, node, setup, operation.as === 'after')));
    case 'add-watchdog':
      return byUnit(
        each(deviceCommands),
        "Give Patroni's user a watchdog device, now and at each start. The last command of each host checks it.",
      );
    case 'copy-patroni':
      return byUnit([], 'Make sure that the steps above have changed the file of each node.');
    case 'copy-haproxy':
      return say(
        hosts.proxies.map(({ host, executable, paths }) =>
          onHost(host, [executable, '-c', ...paths.flatMap((path) => ['-f', path])]),
        ),
        "Check HAProxy's files on each of its hosts.",
      );
    case 'reload-haproxy': {
      const manual = hosts.proxies.filter(({ unit }) => !unit).map(({ host }) => ` On ${host.name}, do it by hand.`);
      return say(
        hosts.proxies.flatMap(({ host, unit }) => (unit ? onHost(host, ['systemctl', 'reload', unit]) : [])),
        usual.text.replace('On each of its hosts, check the files and reload', 'Reload') + manual.join(''),
      );
    }
    case 'reload-patroni': {
      // Not every unit has an ExecReload.
      const reload = ['systemctl', 'kill', '-s', 'HUP', '--kill-who=main'];
      return byUnit([...each(({ host }, unit) => [onHost(host, [...reload, unit])]), `sleep ${loopS + 3}`]);
    }
    case 'restart-patroni':
      return byUnit(
        each((facts, unit, node) => [
          onHost(facts.host, ['systemctl', 'restart', unit]),
          `for try in $(seq 30); do sleep 2; ${statusCommand(facts, setup, node)} > /dev/null 2>&1 && break; done`,
          statusCommand(facts, setup, node),
        ]),
      );
    case 'pause':
    case 'resume':
      return say([
        ...ctl(words),
        `sleep ${loopS + 3}`,
        ...status(`grep ${operation.do === 'pause' ? '' : '-v '}'"pause": true'`),
      ]);
    case 'verify-watchdog':
      return say([
        ...status('grep -v watchdog_failed'),
        ...each(({ host, user, watchdog }, _unit, node) =>
          isLeader(node)
            ? [
                `${onHost(host, ['runuser', '-u', user, '--', 'sh', '-c', OPEN_FILES])} | grep -F ${shellQuoted(watchdog?.path ?? '')}`,
              ]
            : [],
        ),
      ]);
    case 'edit-config':
      return say([...ctl(words), `sleep ${2 * loopS + 3}`]);
    case 'restart-replicas':
      return say([`sleep ${loopS + 3}`, ...ctl(['list'], words)]);
    case 'verify-settings':
      return say(ctl(words, ['list']));
    case 'verify-routes':
      return say(
        ctl(['list']),
        "Check that all replicas stream. Through your applications' address, `SELECT pg_is_in_recovery()` has to say `f`.",
      );
    case 'verify-members':
    case 'restart-leader':
      return say(ctl(words));
  }
}

/** Not every host has curl, but each has Patroni's Python. A certificate need not name the address that it listens at. */
function statusCommand({ host, user, python }: NodeFacts, { input }: Setup, node: string): string {
  const rest = (key: string): string =>
    scalarText(valueAt(input.imported?.read.nodes.get(node)?.values, ['restapi', key]));
  const address = rest('listen').replace(/^(0\.0\.0\.0|\*|\[?::\]?)?:(?=\d+$)/, 'localhost:');
  const access = { ...restAccessOf(input, node), authority: undefined };
  if (python === undefined) return onHost(host, curlWords(access, address));
  const url = `${access.scheme}://${address}/patroni`;
  return onHost(host, ['runuser', '-u', user, '--', python, '-c', GET, url, ...access.client]);
}

/** Its name sorts after `override.conf`, since the last drop-in wins. */
function dropIn(host: HostAccess, unit: string, name: string, lines: readonly string[] | undefined): string[] {
  const directory = `/etc/systemd/system/${unit}.d`;
  const path = `${directory}/patroni-chaos-${name}.conf`;
  const write = lines
    ? [
        onHost(host, ['mkdir', '-p', directory]),
        `${printLines(['[Service]', ...lines])} | ${onHost(host, ['tee', path], true)}`,
      ]
    : [onHost(host, ['rm', '-f', path])];
  return [...write, onHost(host, ['systemctl', 'daemon-reload'])];
}

function unitCommands(
  host: HostAccess,
  unit: string,
  node: string,
  { edits, backup }: Setup,
  isForward: boolean,
): string[] {
  const lines = unitLines(edits, node);
  const enables = edits.some((edit) => edit.of === 'unit' && edit.node === node && edit.key === 'enabled');
  // systemd shows times under other names, and in its own spelling.
  const shown = lines.map((line) =>
    line.replace(/Sec=(\d+)$/, (_all, seconds: string) => `USec=${formatTimespan(Number(seconds))}`),
  );
  const checks = [...shown, ...(enables ? ['UnitFileState=enabled'] : [])].map(
    (line) => `${onHost(host, ['systemctl', 'show', unit])} | grep -x ${shellQuoted(line)}`,
  );
  return [
    ...(lines.length > 0 ? dropIn(host, unit, backup.replace('before-', ''), isForward ? lines : undefined) : []),
    ...(enables ? [onHost(host, ['systemctl', isForward ? 'enable' : 'disable', unit])] : []),
    ...(isForward ? checks : []),
  ];
}

function formatTimespan(seconds: number): string {
  return [seconds >= 60 && `${Math.floor(seconds / 60)}min`, seconds % 60 > 0 && `${seconds % 60}s`]
    .filter(Boolean)
    .join(' ');
}

/** `+` runs a command as root (systemd 231), and `-` lets Patroni start without it. */
function deviceCommands({ host, user, watchdog }: NodeFacts, unit: string): string[] {
  const { path = '/dev/watchdog', device } = watchdog ?? {};
  const commands = [...(device === 'missing' ? [['/sbin/modprobe', 'softdog']] : []), ['/bin/chown', user, path]];
  const lines = commands.map((words) => `ExecStartPre=-+${words.map(shellQuoted).join(' ').replaceAll('%', '%%')}`);
  const making = [...commands.map((words) => onHost(host, words)), ...dropIn(host, unit, 'watchdog', lines)];
  return [...(device === 'usable' ? [] : making), onHost(host, ['runuser', '-u', user, '--', 'test', '-w', path])];
}
