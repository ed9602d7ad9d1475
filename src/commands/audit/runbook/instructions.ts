import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { shellQuoted } from '../../../core/shell.js';
import { decidedText } from '../../../targets/import/layout/addresses.js';
import type { Edit } from '../../../verdict/rules/edit.js';
import { patronictlArguments, type Operation } from '../../../scenario/steps/operations.js';
import { labelOf, type Input } from '../input.js';
import { enactmentOf, type Enactment } from '../patch/enactment.js';
import type { FileEdits } from '../patch/file-edits.js';
import type { Plan } from '../plan.js';
import type { RunbookStep } from '../result.js';
import { configPathOf, proxyPaths } from './copies.js';
import { fileSteps, generatorNotes } from './file-steps.js';
import { instructionOnHosts, unitLines } from './host-instructions.js';
import { patronictlOn } from './on-hosts.js';
import { byHandOf } from './on-pods.js';
import { ctlPrefix, curlWords, restAccessOf } from './rest-access.js';

/** The words and commands by which an administrator carries out operations. Backticks mark code. */

const ADDRESS = ['restapi', 'connect_address'];

export type Instruction = Pick<RunbookStep, 'text' | 'commands'>;

export interface Setup extends Pick<Plan, 'input' | 'standard'>, FileEdits {
  edits: readonly Edit[];
  /** Those that make the change. */
  operations: readonly Operation[];
  /** The ending of the names of backups. */
  backup: string;
}

function say(text: string, ...commands: string[]): Instruction {
  return { text, commands };
}

/** What the steps take for granted, beside the preconditions of each fix. */
export function preconditionsOf(setup: Setup): string[] {
  const { input, operations } = setup;
  const { hosts, env = [] } = input.imported?.read ?? {};
  const where = hosts
    ? 'Run the commands on the machine of this audit: they reach each host by `ssh`.'
    : `The commands assume root, systemd, and files at paths such as \`${configPathOf(input)}\`. Put in your own. ` +
      'Run those with `ssh`, `scp` or `patch` where this audit ran, and `patronictl` and `curl` on a node.';
  const variables = (hosts?.nodes[0]?.env ?? env).some(({ name }) => name.startsWith('PATRONI_'))
    ? " patronictl needs the `PATRONI_*` variables of Patroni's process."
    : '';
  const general = [`${where}${variables} Stop at the first step that fails, and go back.`, ...generatorNotes(setup)];
  const restarts = operations.some((one) => one.do === 'restart-leader');
  const admitted = [
    restarts &&
      'You have a host for `patronictl restart` that the `restapi.allowlist` of every node admits, if there is one.',
    restarts &&
      restAccessOf(input).lacksAuthority &&
      "No audited file names the authority of the REST API's certificates. Unless the system trusts it, put " +
        '`env PATRONI_CTL_CACERT=FILE` before `patronictl` for a restart.',
  ].filter((one) => one !== false);
  const knowsUnits = hosts?.nodes.every(({ unit }) => unit) ?? false;
  if (knowsUnits || !operations.some((one) => one.do === 'restart-patroni')) return [...general, ...admitted];
  return [
    ...general,
    ...admitted,
    '`systemctl show -p KillMode patroni` says `process`. Otherwise a restart of Patroni also stops PostgreSQL, ' +
      'which stays down during a pause.',
    'Patroni is not PID 1 of a container. If it is, do not pause: restart the replicas one by one, switch over, and ' +
      'restart the old leader. That way is not rehearsed.',
  ];
}

export function backupStep({ backup, input }: Setup): Instruction {
  const [node] = input.imported?.read.hosts?.nodes ?? [];
  const show = node ? patronictlOn(node, ['show-config']) : patronictlWith(input, ['show-config']);
  return say('Keep the present dynamic configuration.', `${show} > dynamic.${backup}`);
}

/** The steps of an operation. The last is the one that completes it. */
export function instructionsFor(operation: Operation, setup: Setup): Instruction[] {
  const { input, standard } = setup;
  const cluster = { scope: written(input, ['scope']) || 'CLUSTER', version: standard.configuration.version };
  const words = patronictlArguments(withUsersHba(operation, setup), cluster);
  const usual = usualInstruction(operation, setup, patronictlWith(input, words));
  const hosts = input.imported?.read.hosts;
  const own = hosts ? instructionOnHosts(operation, setup, hosts, { usual, words }) : usual;
  if (operation.do !== 'copy-patroni' && operation.do !== 'copy-haproxy') return [own];
  const steps = fileSteps(operation, setup);
  return hosts || steps.length === 0 ? [...steps, own] : steps;
}

function patronictlWith(input: Input, words: readonly string[]): string {
  const all = [...ctlPrefix(restAccessOf(input), words), 'patronictl', '-c', configPathOf(input), ...words];
  return all.map(shellQuoted).join(' ');
}

/** One for each node, at the address that patronictl uses too, since the certificate has to name that. */
function statusCommands({ input, standard, edits }: Setup): string[] {
  const [, port = 'REST_PORT'] = /:(\d+)$/.exec(written(input, ['restapi', 'listen'])) ?? [];
  const commands = standard.configuration.nodes.map(({ name }) => {
    const edit = edits.find((one) => one.of === 'node' && one.node === name && one.path.join() === ADDRESS.join());
    const address = decidedText(edit?.value ?? valueAt(input.imported?.read.nodes.get(name)?.values, ADDRESS));
    return curlWords(restAccessOf(input), address ?? `NODE:${port}`)
      .map(shellQuoted)
      .join(' ');
  });
  return [...new Set(commands)];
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
  const status = statusCommands(setup);
  const list = patronictlWith(input, ['list']);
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
      return say(`Make sure that the file of ${names} has the ${operation.as === 'after' ? 'new' : 'old'} values.`);
    case 'reload-patroni':
      return say(`Reload Patroni on ${names}, the leader last. Then wait ${loopS + 3} s.`, 'systemctl reload patroni');
    case 'pause':
      return say(
        'Pause the cluster: no failover happens while it lasts. Go on only when every node says `"pause": true`.',
        patronictl,
        ...status,
      );
    case 'restart-patroni':
      return say(
        `Restart Patroni on ${names}, one at a time and the leader last. Each has to answer again before the next. ` +
          'Never reload instead: that can leave the cluster without a leader.',
        'systemctl restart patroni',
      );
    case 'resume':
      return say('Resume the cluster, and wait until no node says `"pause": true`.', patronictl, ...status);
    case 'verify-watchdog':
      return say(
        'Check that no node says `watchdog_failed`, and that Patroni has the device open on the leader.',
        ...status,
        `fuser -v ${device}`,
      );
    case 'copy-haproxy':
      return say(`Make sure that HAProxy's files have the ${operation.as === 'after' ? 'new' : 'old'} values.`);
    case 'reload-haproxy':
      return say(
        "On each of its hosts, check the files and reload HAProxy. Open sessions stay with the old process, so renew your applications' pools.",
        `haproxy -c ${proxyPaths(input)
          .map(({ path }) => `-f ${shellQuoted(path)}`)
          .join(' ')} && systemctl reload haproxy`,
      );
    case 'edit-config':
      return say(
        `Change the dynamic configuration: a running cluster ignores \`bootstrap.dcs\`. Then wait ${2 * loopS + 3} s.`,
        patronictl,
      );
    case 'restart-replicas':
      return say(
        'Wait until the list shows the pending restarts. Then restart PostgreSQL on those replicas. They have to stream again.',
        list,
        patronictl,
      );
    case 'restart-leader':
      return say('Restart PostgreSQL on the leader, if it waits for it. Writes are down meanwhile.', patronictl);
    case 'verify-settings':
      return say(
        `Check for the ${operation.as === 'after' ? 'new values' : `values of \`dynamic.${backup}\``}, and that no member has a pending restart.`,
        patronictl,
        list,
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
  const byHand = byHandOf(input);
  if (means.length > 0 && byHand) return byHand.remedy;
  return means.length === 0 ? undefined : `It takes ${[...new Set(means)].join(' and ')}.`;
}
