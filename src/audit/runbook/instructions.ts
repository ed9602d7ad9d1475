import { valueAt } from '../../components/patroni/node-config.js';
import { scalarText } from '../../components/patroni/values.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { Edit } from '../../rules/edit.js';
import { patronictlArguments, type Operation } from '../../steps/operations.js';
import { labelOf, type Input } from '../input.js';
import { enactmentOf, type Enactment } from '../patch/enactment.js';
import { describeEdit, lineIn } from '../places.js';
import type { Plan } from '../plan.js';
import type { RunbookStep } from '../result.js';
import { backupOnHosts, instructionOnHosts, unitLines } from './host-instructions.js';
import { BY_OPERATOR, isOnPods } from './on-pods.js';

/** The words and commands by which an administrator carries out operations. Backticks mark code. */

const PATRONI_YML = '/etc/patroni/patroni.yml';
const HAPROXY_CFG = '/etc/haproxy/haproxy.cfg';
const PATRONICTL = `patronictl -c ${PATRONI_YML}`;

export type Instruction = Pick<RunbookStep, 'text' | 'commands'>;

export interface Setup extends Pick<Plan, 'input' | 'standard'> {
  edits: readonly Edit[];
  /** The ending of the names of backups. */
  backup: string;
}

function say(text: string, ...commands: string[]): Instruction {
  return { text, commands };
}

/** What the steps take for granted, beside the preconditions of each fix. */
export function preconditionsOf(operations: readonly Operation[], { input }: Setup): string[] {
  const hosts = input.imported?.read.hosts;
  const where = hosts
    ? 'Run the commands on the machine of this audit: they reach each host by `ssh`.'
    : `The commands assume root, systemd, and files at paths such as \`${PATRONI_YML}\`. Put in your own.`;
  const variables = hosts?.nodes[0]?.env.length
    ? " patronictl needs the `PATRONI_*` variables of Patroni's process."
    : '';
  const general = `${where}${variables} Stop at the first step that fails, and go back.`;
  const admitted = operations.some((one) => one.do === 'restart-leader')
    ? ['You have a host for `patronictl restart` that the `restapi.allowlist` of every node admits, if there is one.']
    : [];
  const knowsUnits = hosts?.nodes.every(({ unit }) => unit) ?? false;
  if (knowsUnits || !operations.some((one) => one.do === 'restart-patroni')) return [general, ...admitted];
  return [
    general,
    ...admitted,
    '`systemctl show -p KillMode patroni` says `process`. Otherwise a restart of Patroni also stops PostgreSQL, ' +
      'which stays down during a pause.',
    'Patroni is not PID 1 of a container. If it is, do not pause: restart the replicas one by one, switch over, and ' +
      'restart the old leader. That way is not rehearsed.',
  ];
}

export function backupStep(operations: readonly Operation[], setup: Setup): Instruction {
  const { backup, input } = setup;
  const hosts = input.imported?.read.hosts;
  if (hosts) return say('Keep the present configuration.', ...backupOnHosts(setup, hosts));
  const copy = (kind: Operation['do'], path: string, where: string): string[] =>
    operations.some((one) => one.do === kind) ? [`cp -pn ${path} ${path}.${backup}  # on each ${where}`] : [];
  return say(
    'Keep the present configuration.',
    `${PATRONICTL} show-config > dynamic.${backup}`,
    ...copy('copy-patroni', PATRONI_YML, 'node'),
    ...copy('copy-haproxy', HAPROXY_CFG, 'host of HAProxy'),
  );
}

export function instructionFor(operation: Operation, setup: Setup): Instruction {
  const { input, standard } = setup;
  const cluster = { scope: written(input, ['scope']) || 'CLUSTER', version: standard.configuration.version };
  const words = patronictlArguments(withUsersHba(operation, setup), cluster);
  const usual = usualInstruction(operation, setup, [PATRONICTL, ...words.map((word) => shellQuoted(word))].join(' '));
  const hosts = input.imported?.read.hosts;
  return hosts ? instructionOnHosts(operation, setup, hosts, { usual, words }) : usual;
}

function usualInstruction(operation: Operation, setup: Setup, patronictl: string): Instruction {
  const {
    input,
    standard: { configuration },
    backup,
  } = setup;
  const names = 'nodes' in operation ? describeNodes(operation.nodes, setup) : '';
  const loopS = Math.ceil(configuration.patroni.loopWaitMs / 1000);
  const device = shellQuoted(written(input, ['watchdog', 'device']) || '/dev/watchdog');
  const [, port = 'REST_PORT'] = /:(\d+)$/.exec(written(input, ['restapi', 'listen'])) ?? [];
  const status = `curl -s ${written(input, ['restapi', 'certfile']) ? 'https' : 'http'}://NODE:${port}/patroni`;
  switch (operation.do) {
    case 'verify-members':
      return say('Check that one member leads and all others stream, unless that is what you are fixing.', patronictl);
    case 'add-watchdog':
      return say(
        `On ${names}, give Patroni's user a watchdog device. Both commands must also run after each boot, or the node ` +
          'cannot lead: add them to patroni.service as `ExecStartPre=+…`.',
        `modprobe softdog  # unless the host has a hardware watchdog`,
        `chown postgres ${device}`,
      );
    case 'edit-unit': {
      const lines = [...new Set(operation.nodes.flatMap((node) => unitLines(setup.edits, node)))];
      const enables = setup.edits.some((edit) => edit.of === 'unit' && edit.key === 'enabled');
      const what = [lines.length > 0 && `add a drop-in with \`${lines.join('`, `')}\``, enables && 'enable it'];
      if (operation.as === 'before')
        return say(
          `On ${names}, put Patroni's unit back as it was.`,
          'systemctl edit patroni',
          'systemctl daemon-reload',
        );
      return say(
        `Change Patroni's unit on ${names}: ${what.filter(Boolean).join(', and ')}. Patroni goes on running. Check that systemd shows the new values.`,
        ...(lines.length > 0
          ? ['systemctl edit patroni  # put the lines below [Service]', 'systemctl daemon-reload']
          : []),
        ...(enables ? ['systemctl enable patroni'] : []),
        'systemctl show -p Restart,RestartUSec,KillMode,TimeoutStopUSec,UnitFileState patroni',
      );
    }
    case 'copy-patroni':
      if (operation.as === 'after') return copyToNodes(operation.nodes, setup);
      return say(`On ${names}, put the old file back.`, `cp -p ${PATRONI_YML}.${backup} ${PATRONI_YML}`);
    case 'reload-patroni':
      return say(`Reload Patroni on ${names}, the leader last. Then wait ${loopS + 3} s.`, 'systemctl reload patroni');
    case 'pause':
      return say(
        'Pause the cluster: no failover happens while it lasts. Go on only when every node says `"pause": true`.',
        patronictl,
        status,
      );
    case 'restart-patroni':
      return say(
        `Restart Patroni on ${names}, one at a time and the leader last. Each has to answer again before the next. ` +
          'Never reload instead: that can leave the cluster without a leader.',
        'systemctl restart patroni',
      );
    case 'resume':
      return say('Resume the cluster, and wait until no node says `"pause": true`.', patronictl);
    case 'verify-watchdog':
      return say(
        'Check that no node says `watchdog_failed`, and that Patroni has the device open on the leader.',
        status,
        `fuser -v ${device}`,
      );
    case 'copy-haproxy':
      if (operation.as === 'before')
        return say('On each host of HAProxy, put the old file back.', `cp -p ${HAPROXY_CFG}.${backup} ${HAPROXY_CFG}`);
      if (input.haproxyPath === undefined) return say("Put the edited haproxy.cfg on each of HAProxy's hosts.");
      return say(
        "Copy the file to each of HAProxy's hosts, if the two were the same before.",
        ...copiesToProxy(setup).map(scp),
      );
    case 'reload-haproxy':
      return say(
        "Check the file there, and reload HAProxy. Open sessions stay with the old process, so renew your applications' pools.",
        `haproxy -c -f ${HAPROXY_CFG} && systemctl reload haproxy`,
      );
    case 'edit-config':
      return say(
        `Change the dynamic configuration: a running cluster ignores \`bootstrap.dcs\`. Then wait ${2 * loopS + 3} s.`,
        patronictl,
      );
    case 'restart-replicas':
      return say(
        'Wait until the list shows the pending restarts. Then restart PostgreSQL on those replicas. They have to stream again.',
        `${PATRONICTL} list`,
        patronictl,
      );
    case 'restart-leader':
      return say('Restart PostgreSQL on the leader, if it waits for it. Writes are down meanwhile.', patronictl);
    case 'verify-settings':
      return say(
        `Check for the ${operation.as === 'after' ? 'new values' : `values of \`dynamic.${backup}\``}, and that no member has a pending restart.`,
        patronictl,
        `${PATRONICTL} list`,
      );
    case 'verify-routes':
      return say(
        "Check that all replicas stream, and that your applications' address leads to the leader: this prints `f`.",
        "psql -h HOST -p PORT -U USER -d postgres -Atc 'SELECT pg_is_in_recovery()'",
      );
  }
}

/** An operation is stored with its runs, so it names a pg_hba without holding the user's addresses. */
function withUsersHba(operation: Operation, { input, standard, edits }: Setup): Operation {
  if (operation.do !== 'edit-config' || !operation.hba) return operation;
  const [lists] = edits
    .filter(({ of }) => of === 'hba')
    .flatMap((edit) => enactmentOf(input, standard.configuration, edit, edits).set ?? []);
  return lists
    ? { ...operation, set: [...operation.set, operation.hba === 'after' ? lists.to : lists.back] }
    : operation;
}

function describeNodes(nodes: readonly string[], { input, standard }: Setup): string {
  if (nodes.length === standard.configuration.nodes.length) return 'every node';
  return nodes.map((node) => labelOf(input, node)).join(', ');
}

/** A value of the first node's file; empty without one. */
function written({ imported }: Input, path: readonly string[]): string {
  const [first] = imported?.read.nodes.values() ?? [];
  return scalarText(valueAt(first?.values, path));
}

/** An audited file with its place on a host. */
interface Copy {
  file: string;
  host: string;
  path: string;
}

function scp({ file, host, path }: Copy): string {
  return `scp -- ${shellQuoted(shownPath(file))} ${shellQuoted(`${host}:${path}`)}`;
}

/**
 * A file has its node's name and addresses, so it is never copied to another node. The member's name stands for the
 * host, since the address in the file may be the very mistake.
 */
function copiesTo(node: string, { input, standard }: Setup): Copy[] {
  const fileOf = (name: string): string | undefined =>
    lineIn(input.imported?.read.nodes.get(name), ['postgresql'])?.path;
  const file = fileOf(node);
  const isShared = standard.configuration.nodes.some(
    ({ name }) => name !== node && (fileOf(name) === file || labelOf(input, name) === labelOf(input, node)),
  );
  return file === undefined || isShared ? [] : [{ file, host: labelOf(input, node), path: PATRONI_YML }];
}

function copiesToProxy({ input: { haproxyPath } }: Setup): Copy[] {
  return haproxyPath === undefined ? [] : [{ file: haproxyPath, host: 'PROXY', path: HAPROXY_CFG }];
}

/** The check that no copy will overwrite a file that differs from the audited one. */
export function compareSteps(operations: readonly Operation[], setup: Setup): Instruction[] {
  if (setup.input.imported?.read.hosts) return [];
  const commands = operations
    .flatMap((one) => {
      if (one.do === 'copy-patroni') return one.nodes.flatMap((node) => copiesTo(node, setup));
      return one.do === 'copy-haproxy' ? copiesToProxy(setup) : [];
    })
    .map(
      ({ file, host, path }) => `ssh -- ${shellQuoted(host)} cat ${path} | diff -- - ${shellQuoted(shownPath(file))}`,
    );
  const text =
    "Check that the hosts have exactly the audited files; a member's name stands for its host. Never copy a file " +
    'that differs, such as a template or one without its passwords: make its edits on the host instead.';
  return commands.length === 0 ? [] : [say(text, ...commands)];
}

function copyToNodes(nodes: readonly string[], setup: Setup): Instruction {
  const { input, edits } = setup;
  const { configuration } = setup.standard;
  const given = nodes.flatMap((node) => copiesTo(node, setup));
  const others = nodes.filter((node) => copiesTo(node, setup).length === 0);
  const theirs = edits.filter((edit) =>
    enactmentOf(input, configuration, edit).nodes.some((node) => others.includes(node)),
  );
  const isRest = given.length > 0 && nodes.length === configuration.nodes.length;
  const whose = isRest ? 'every other node' : describeNodes(others, setup);
  const sentences = [
    given.length > 0 && 'Copy each changed file to its host, if the two were the same before.',
    others.length > 0 &&
      `Edit the file of ${whose} on its host: ${theirs.map((edit) => describeEdit(input, edit)).join('; ')}.`,
    'Reload nothing yet.',
  ];
  return say(sentences.filter(Boolean).join(' '), ...given.map(scp));
}

const IN_FORCE: Readonly<Record<Enactment['by'], string[]>> = {
  nothing: [],
  'reload-patroni': ['a reload of Patroni'],
  'restart-patroni': ['a restart of Patroni in a paused cluster, never a reload'],
  'restart-postgresql': ['a restart of PostgreSQL'],
  'reload-haproxy': ['a reload of HAProxy'],
  'edit-unit': ['no restart of Patroni'],
  resume: ['`patronictl resume`'],
};

/** What puts these edits in force, in one sentence; undefined for work by hand. */
export function describeEnactment({ input, standard }: Plan, edits: readonly Edit[]): string | undefined {
  const means = edits
    .map((edit) => enactmentOf(input, standard.configuration, edit))
    .flatMap(({ set, by }) => [...(set ? ['`patronictl edit-config`'] : []), ...IN_FORCE[by]]);
  if (means.length > 0 && isOnPods(input)) return BY_OPERATOR;
  return means.length === 0 ? undefined : `It takes ${[...new Set(means)].join(' and ')}.`;
}
