import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import type { Edit } from '../../../verdict/rules/edit.js';
import { patronictlArguments, type Operation, type Side } from '../../../scenario/steps/operations.js';
import { labelOf, type Input } from '../input.js';
import { enactmentOf, type Enactment } from '../patch/enactment.js';
import type { FileEdits } from '../patch/file-edits.js';
import type { Plan } from '../plan.js';
import { configPathOf, proxyPaths } from './copies.js';
import { asAudited, editConfigStep, TIMERS } from './dynamic-steps.js';
import { fileSteps, generatorNotes } from './file-steps.js';
import { controlOf, leaderLast, patronictl, type Machine } from './machines.js';
import { isUnchanged } from './on-hosts.js';
import { byHandOf } from './on-pods.js';
import { restAccessOf } from './rest-access.js';
import { forProxies, HERE, words, type Instruction } from './shell.js';
import { deviceIsFree, deviceIsOpen, deviceStep, unitLines, unitShows, unitStep } from './unit-steps.js';

/** The words and commands by which an administrator carries out operations. Backticks mark code. */

export interface Setup extends Pick<Plan, 'input' | 'standard'>, FileEdits {
  edits: readonly Edit[];
  /** Those that make the change. */
  operations: readonly Operation[];
  machines: readonly Machine[];
  /** The ending of the names of backups. */
  backup: string;
}

/** What the steps take for granted, beside the preconditions of each fix. */
export function preconditionsOf(setup: Setup): string[] {
  const { input, operations } = setup;
  const { hosts, env = [] } = input.imported?.read ?? {};
  const shell = controlOf(input, []).host === HERE ? 'on a node' : 'in the directory where this audit ran';
  const guesses = hosts
    ? ''
    : ` They assume root, systemd, a \`python3\` with PyYAML, and files at paths such as \`${configPathOf(input)}\`. Put in your own.`;
  const where = `Paste the commands into a shell ${shell}: they reach each host by \`ssh\`.${guesses}`;
  const variables = (hosts?.nodes[0]?.env ?? env).some(({ name }) => name.startsWith('PATRONI_'))
    ? " patronictl needs the `PATRONI_*` variables of Patroni's process."
    : '';
  const general = [
    `${where}${variables}`,
    'A step runs only when the one before it has succeeded. If one stops, remove the cause and paste it again, or take ' +
      'the way back. `allow N` makes step N the next.',
    ...generatorNotes(setup),
  ];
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
    'Patroni is not PID 1 of a container. If it is, do not pause: restart the replicas one by one, switch over, and ' +
      'restart the old leader. That way is not rehearsed.',
  ];
}

/** The steps of an operation, on the way forth or back. The last is the one that completes it. */
export function instructionsFor(operation: Operation, setup: Setup, as: Side): Instruction[] {
  const { input, standard, machines, operations } = setup;
  const { version, patroni } = standard.configuration;
  const nodes = 'nodes' in operation ? operation.nodes : [];
  const own = machines.filter(({ node }) => nodes.includes(node));
  const args = patronictlArguments(operation, { scope: written(input, ['scope']) || 'CLUSTER', version });
  const [command, list] = [patronictl(input, args), patronictl(input, ['list'])];
  // Patroni reads its file, and notices a pending restart, in its next cycle.
  const wait = `sleep ${Math.ceil(patroni.loopWaitMs / 1000) + 3}`;
  const noWatchdogFailed = machines.map(({ host }) => words('says', host, '-v', 'watchdog_failed'));
  const unread = nodes.filter((node) => !machines.some((one) => one.node === node));
  const elsewhere = (text: string): Instruction[] =>
    unread.length === 0
      ? []
      : [{ text: `On ${describeNodes(unread, setup)}, ${text}.`, commands: [], changes: operation.do, isByHand: true }];
  switch (operation.do) {
    case 'verify-members':
      return [
        {
          text:
            'Check that the cluster is as audited, wherever a later step relies on that. If it is not, audit it again' +
            `${input.imported?.read.hosts ? '' : ', with `--show-config`'}. One member should lead and all others stream, unless that is what you are fixing.`,
          commands: [command],
        },
      ];
    case 'add-watchdog':
      return [
        ...own.flatMap((one) => deviceStep(one, setup, as)),
        ...(as === 'after' ? elsewhere("give Patroni's user a watchdog device, now and after each boot") : []),
      ];
    case 'edit-unit':
      return [
        ...own.map((one) => unitStep(one, setup, as)),
        ...elsewhere(as === 'after' ? "make the same change to Patroni's unit" : "put Patroni's unit back as it was"),
      ];
    case 'copy-patroni':
    case 'copy-haproxy':
      return fileSteps(operation, setup);
    case 'reload-patroni':
      // Not every unit has an ExecReload.
      return [
        signalStep(operation, setup, {
          text: `Reload Patroni on ${describeNodes(nodes, setup)}, the leader last.`,
          each: ({ host, unit }) => [words('on', host, 'systemctl', 'kill', '-s', 'HUP', '--kill-who=main', unit)],
          after: [wait],
        }),
      ];
    case 'restart-patroni':
      return [restartStep(operation, setup, as)];
    case 'pause':
    case 'resume':
      return [pauseStep(operation.do, command, setup, as)];
    case 'verify-device':
      return [
        {
          text: 'Check that no node says `watchdog_failed`, and that no process holds its device. Otherwise the leader would demote itself at the resume.',
          early: [asAudited(setup, TIMERS)],
          commands: [...noWatchdogFailed, ...own.map(deviceIsFree)],
        },
      ];
    case 'verify-watchdog': {
      const guarded = operations.flatMap((one) => (one.do === 'add-watchdog' ? one.nodes : []));
      const arms = machines
        .filter(({ node }) => guarded.includes(node))
        .map((one) => `  ${words(one.member)}) soon ${deviceIsOpen(one)} ;;`);
      return [
        {
          text: 'Check that a member still leads, and that its Patroni has the device open.',
          commands: ['soon all_up', ...noWatchdogFailed, ['case $(leader) in', ...arms, 'esac'].join('\n')],
        },
      ];
    }
    case 'reload-haproxy':
      return [reloadProxiesStep(input)];
    case 'edit-config':
      return [editConfigStep(operation, setup, as)];
    case 'restart-replicas':
    case 'restart-leader': {
      const isOfLeader = operation.do === 'restart-leader';
      const isLast = isOfLeader === (as === 'after') || !operations.some((one) => one.do === 'restart-replicas');
      // patronictl ends with 0 also where a member has refused.
      const effect = isLast ? ['soon none_pending'] : as === 'after' ? ["soon none_pending '.*Leader'"] : [];
      return [
        {
          text: isOfLeader
            ? 'Restart PostgreSQL on the leader, if it waits for it. Writes are down meanwhile.'
            : 'Restart PostgreSQL on the replicas that wait for it. They have to come up again.',
          // A restart would also put in force what was pending before.
          early: ['all_up', 'none_pending'],
          checks: [wait, ...(as === 'after' ? ['soon all_up'] : [])],
          commands: [command, wait, ...effect, ...(isLast && as === 'after' ? ['note restarted'] : [])],
          changes: 'restart-postgresql',
        },
      ];
    }
    case 'verify-settings':
      return [
        {
          text: `Check for the ${as === 'after' ? 'new' : 'old'} values, and that no member has a pending restart.`,
          commands: [command],
        },
      ];
    case 'verify-routes':
      return [
        {
          text: "Check that all replicas stream. Through your applications' address, `SELECT pg_is_in_recovery()` has to say `f`.",
          commands: [list],
        },
      ];
  }
}

/** Has each Patroni read its files again. That puts in force all that they have, so they must be the audited ones. */
function signalStep(
  { do: changes, nodes }: Operation & { nodes: string[] },
  setup: Setup,
  { text, each, after = [] }: { text: string; each: (machine: Machine) => string[]; after?: string[] },
): Instruction {
  const own = withUnits(setup, nodes);
  const manual = nodes.filter((node) => !own.some((one) => one.node === node));
  return {
    text: manual.length === 0 ? text : `${text} On ${describeNodes(manual, setup)} no unit is known: do it by hand.`,
    early: own.flatMap(({ facts }) => facts?.files.map(isUnchanged) ?? []),
    commands: [...leaderLast(own, each), ...after],
    changes,
    isByHand: manual.length > 0,
  };
}

function withUnits({ machines }: Setup, nodes: readonly string[]): Machine[] {
  return machines.filter(({ node, facts }) => nodes.includes(node) && (!facts || facts.unit));
}

/** Under another KillMode, a restart of Patroni also stops PostgreSQL, which stays down during a pause. */
function restartStep(operation: Operation & { nodes: string[] }, setup: Setup, as: Side): Instruction {
  const { early = [], ...step } = signalStep(operation, setup, {
    text:
      `Restart Patroni on ${describeNodes(operation.nodes, setup)}, one at a time and the leader last. ` +
      'Never reload instead: that can leave the cluster without a leader.',
    each: ({ host, unit }) => [
      words('on', host, 'systemctl', 'restart', unit),
      words('soon', 'says', host, '"state": "running"'),
    ],
  });
  const own = withUnits(setup, operation.nodes);
  const sparesPostgres = (one: Machine): string => unitShows(one, 'KillMode', 'process');
  const unedited = own.filter(({ node }) => !unitLines(setup.edits, node).includes('KillMode=process'));
  return {
    ...step,
    early: [...early, ...unedited.map(sparesPostgres), 'all_up'],
    checks: [...saysPause(setup, true), ...own.map(sparesPostgres), ...(as === 'after' ? ['all_up'] : [])],
  };
}

function saysPause({ machines }: Setup, isPaused: boolean): string[] {
  return machines.map(({ host }) => words('soon', 'says', host, ...(isPaused ? [] : ['-v']), '"pause": true'));
}

/** The runbook ends only its own pause, or the one that the audit has seen. */
function pauseStep(kind: 'pause' | 'resume', command: string, setup: Setup, as: Side): Instruction {
  const wasPaused = setup.input.stack.layout?.paused === true;
  // The way back also has to end a pause that began before a step stopped.
  const changes = wasPaused ? 'resume' : 'pause';
  if (kind === 'resume') {
    const text = 'Resume the cluster.';
    const checks = as === 'after' ? ['soon all_up'] : [];
    const resume = [`{ not_paused 2> /dev/null || ${command}; }`, 'forget pausing', ...saysPause(setup, false)];
    if (!wasPaused) return { text, checks, commands: resume, changes };
    return { text, early: ['paused'], checks: ['{ noted resume || paused; }', ...checks], commands: resume, changes };
  }
  const text = 'Pause the cluster: no failover happens while it lasts.';
  const commands = [`{ paused || ${command}; }`, ...saysPause(setup, true)];
  if (wasPaused) return { text, commands, changes };
  return {
    text: `${text} This stops if it is paused for another reason.`,
    early: ['not_paused'],
    checks: ['{ noted pausing || not_paused; }'],
    commands: ['note pausing', ...commands],
    changes,
  };
}

function reloadProxiesStep(input: Input): Instruction {
  const text =
    "On each of its hosts, check the files and reload HAProxy. Open sessions stay with the old process, so renew your applications' pools.";
  const changes = 'reload-haproxy';
  const options = (paths: readonly string[]): string[] => ['-c', ...paths.flatMap((path) => ['-f', path])];
  const proxies = input.imported?.read.hosts?.proxies;
  if (!proxies) {
    const check = `on "$proxy" ${words('haproxy', ...options(proxyPaths(input).map(({ path }) => path)))}`;
    return {
      text,
      checks: forProxies([check]),
      commands: forProxies(['on "$proxy" systemctl reload haproxy']),
      changes,
    };
  }
  const manual = proxies.filter(({ unit }) => !unit).map(({ host }) => ` On ${host.name}, do it by hand.`);
  return {
    text: text + manual.join(''),
    early: proxies.flatMap(({ lines }) => [...new Set(lines.map(({ file }) => file))].map(isUnchanged)),
    checks: proxies.map(({ host, executable, paths }) => words('on', host.name, executable, ...options(paths))),
    commands: proxies.flatMap(({ host, unit }) => (unit ? words('on', host.name, 'systemctl', 'reload', unit) : [])),
    changes,
    isByHand: manual.length > 0,
  };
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
    .flatMap(({ where, by }) => [
      ...(where === 'dynamic' && by !== 'resume' ? ['`patronictl edit-config`'] : []),
      ...IN_FORCE[by],
    ]);
  const byHand = byHandOf(input);
  if (means.length > 0 && byHand) return byHand.remedy;
  return means.length === 0 ? undefined : `It takes ${[...new Set(means)].join(' and ')}.`;
}
