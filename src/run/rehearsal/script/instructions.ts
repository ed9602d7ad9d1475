import { patronictlArguments, type Operation, type Side } from '../../../scenario/steps/operations.js';
import { asAudited, awaitCycle, editConfigStep, verifySettingsStep } from './dynamic-steps.js';
import { fileSteps } from './file-steps.js';
import { leaderLast, patronictl, withGroup, type Machine } from './machines.js';
import { identityStep } from './member-checks.js';
import { isUnchanged } from './replacements.js';
import { forProxies, words, type Instruction } from './shell.js';
import type { Site } from './site.js';
import { deviceIsFree, deviceIsOpen, deviceStep, unitLines, unitShows, unitStep } from './unit-steps.js';
import { TIMERS } from './values.js';

/** The words and commands by which an administrator carries out operations. Backticks mark code. */

/** The steps of an operation, in the change or in its rollback. The last is the one that completes it. */
export function instructionsFor(operation: Operation, site: Site, as: Side): Instruction[] {
  const { version, machines, operations, identity } = site;
  const nodes = 'nodes' in operation ? operation.nodes : [];
  const own = machines.filter(({ node }) => nodes.includes(node));
  const args = patronictlArguments(operation, { scope: identity.scope, version });
  const [command, wait] = [patronictl(site, args), awaitCycle(site)];
  const noWatchdogFailed = machines.map(({ host }) => words('says', host, '-v', 'watchdog_failed'));
  const unread = nodes.filter((node) => !machines.some((one) => one.node === node));
  const elsewhere = (text: string): Instruction[] =>
    unread.length === 0
      ? []
      : [{ text: `On ${describeNodes(unread, site)}, ${text}.`, commands: [], changes: operation.do, isByHand: true }];
  switch (operation.do) {
    case 'verify-members':
      return [identityStep(site)];
    case 'confirm': {
      const text = `Check what the audit could not. If any of this is false, its fix does harm: stop, and audit again with \`--accept RULE=REASON\`.`;
      return [{ text: [text, ...site.unverified].join(' '), commands: [], isByHand: true }];
    }
    case 'add-watchdog':
      return [
        ...own.flatMap((one) => deviceStep(one, site, as)),
        ...(as === 'after' ? elsewhere("give Patroni's user a watchdog device, now and after each boot") : []),
      ];
    case 'edit-unit':
      return [
        ...own.map((one) => unitStep(one, site, as)),
        ...elsewhere(as === 'after' ? "make the same change to Patroni's unit" : "put Patroni's unit back as it was"),
      ];
    case 'copy-patroni':
    case 'copy-haproxy':
      return fileSteps(operation, site);
    case 'reload-patroni':
      // Not every unit has an ExecReload.
      return [
        signalStep(operation, site, {
          text: `Reload Patroni on ${describeNodes(nodes, site)}, the leader last.`,
          each: ({ host, unit }) => [words('on', host, 'systemctl', 'kill', '-s', 'HUP', '--kill-who=main', unit)],
          after: [wait],
        }),
      ];
    case 'restart-patroni':
      return [restartStep(operation, site, as)];
    case 'pause':
    case 'resume':
      return [pauseStep(operation.do, command, site, as)];
    case 'verify-device':
      return [
        {
          text: 'Check that no node says `watchdog_failed`, and that no process holds its device. Otherwise the leader would demote itself at the resume.',
          early: [asAudited(site, TIMERS)],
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
          text: 'Check that a member is still the leader, and that its Patroni has the device open.',
          commands: [
            'soon all_up',
            ...noWatchdogFailed,
            ['case $(leader) in', ...arms, "  '') false ;;", 'esac'].join('\n'),
          ],
        },
      ];
    }
    case 'reload-haproxy':
      return [reloadProxiesStep(site)];
    case 'edit-config':
      return [editConfigStep(operation, site, as)];
    case 'restart-replicas':
    case 'restart-leader':
      return [restartPostgresStep(operation.do === 'restart-leader', args, site, as)];
    case 'verify-settings':
      return [verifySettingsStep(site, as)];
    case 'verify-routes':
      return as === 'after'
        ? [
            {
              text: "Check that one member is the leader and all others stream. No step connects through your applications' endpoint, so try a write there afterwards.",
              commands: ['soon all_healthy'],
            },
          ]
        : [
            {
              text: 'Check that the members that were healthy before the change are healthy now.',
              commands: ['soon healthy_again'],
              changes: 'change',
            },
          ];
  }
}

/** patronictl exits with 0 also where a member has refused, so the pending restarts are checked. */
function restartPostgresStep(isOfLeader: boolean, args: readonly string[], site: Site, as: Side): Instruction {
  const { operations, stacks, machines, control } = site;
  const isForward = as === 'after';
  const isLast = isOfLeader === isForward || !operations.some((one) => one.do === 'restart-replicas');
  const replicasDone = isForward ? ['soon none_pending Leader'] : [];
  const noted = isLast && isForward ? ['note restarted'] : [];
  const text = isOfLeader
    ? 'Restart PostgreSQL on the leader, if it waits for it. Writes are down meanwhile.'
    : 'Restart PostgreSQL on the replicas that wait for it. They have to come up again.';
  const checks = [awaitCycle(site), ...(isForward ? ['soon all_up'] : [])];
  // A restart would also put in force what was pending before.
  const step = { early: ['all_up', 'no_old_pending'], changes: 'restart-postgresql' };
  const caller = machines.find(({ host }) => host === control.host)?.node;
  const isRefused = Object.values(stacks[as].layout?.nodes ?? {}).some(
    ({ rest }) =>
      rest?.allowlist && !rest.allowsMembers && !rest.allowlist.some((host) => host === 'all' || host === caller),
  );
  if (isRefused) {
    return {
      ...step,
      text: `${text} A \`restapi.allowlist\` refuses ${control.host}. Paste this step, then run \`${words('patronictl', ...withGroup(args, site.identity))}\` on a host that it admits.`,
      checks: [...checks, ...(isOfLeader ? replicasDone : [])],
      commands: noted,
      isByHand: true,
    };
  }
  const effect = isLast ? ['soon none_pending'] : replicasDone;
  return { ...step, text, checks, commands: [patronictl(site, args), ...effect, ...noted] };
}

/** Has each Patroni read its files again. That puts in force all that they have, so they must be the audited ones. */
function signalStep(
  { do: changes, nodes }: Operation & { nodes: string[] },
  site: Site,
  { text, each, after = [] }: { text: string; each: (machine: Machine) => string[]; after?: string[] },
): Instruction {
  const own = withUnits(site, nodes);
  const manual = nodes.filter((node) => !own.some((one) => one.node === node));
  return {
    text: manual.length === 0 ? text : `${text} On ${describeNodes(manual, site)} no unit is known: do it by hand.`,
    early: own.flatMap(({ facts }) => facts?.files.map(isUnchanged) ?? []),
    commands: [...leaderLast(own, each), ...after],
    changes,
    isByHand: manual.length > 0,
  };
}

function withUnits({ machines }: Site, nodes: readonly string[]): Machine[] {
  return machines.filter(({ node, facts }) => nodes.includes(node) && (!facts || facts.unit));
}

/** Under another KillMode, a restart of Patroni also stops PostgreSQL, which stays down during a pause. */
function restartStep(operation: Operation & { nodes: string[] }, site: Site, as: Side): Instruction {
  const { early = [], ...step } = signalStep(operation, site, {
    text:
      `Restart Patroni on ${describeNodes(operation.nodes, site)}, one at a time and the leader last. ` +
      'Never reload instead: that can leave the cluster without a leader.',
    each: ({ host, unit }) => [
      words('on', host, 'systemctl', 'restart', unit),
      words('soon', 'says', host, '"state": "running"'),
    ],
  });
  const own = withUnits(site, operation.nodes);
  const sparesPostgres = (one: Machine): string => unitShows(one, 'KillMode', 'process');
  const unedited = own.filter(({ node }) => !unitLines(site.edits, node).includes('KillMode=process'));
  return {
    ...step,
    early: [...early, ...unedited.map(sparesPostgres), 'all_up'],
    checks: [...saysPause(site, true), ...own.map(sparesPostgres), ...(as === 'after' ? ['all_up'] : [])],
  };
}

function saysPause({ machines }: Site, isPaused: boolean): string[] {
  return machines.map(({ host }) => words('soon', 'says', host, ...(isPaused ? [] : ['-v']), '"pause": true'));
}

/** The runbook ends only its own pause, or the one that the audit has seen. */
function pauseStep(kind: 'pause' | 'resume', command: string, site: Site, as: Side): Instruction {
  const wasPaused = site.stacks.before.layout?.paused === true;
  // The rollback also has to end a pause that began before a step stopped.
  const changes = wasPaused ? 'resume' : 'pause';
  if (kind === 'resume') {
    const text = 'Resume the cluster.';
    const checks = as === 'after' ? ['soon all_up'] : [];
    const resume = [`{ not_paused 2> /dev/null || ${command}; }`, 'forget pausing', ...saysPause(site, false)];
    if (!wasPaused) return { text, checks, commands: resume, changes };
    return { text, early: ['paused'], checks: ['{ noted resume || paused; }', ...checks], commands: resume, changes };
  }
  const text = 'Pause the cluster: no failover happens while it lasts.';
  const commands = [`{ paused || ${command}; }`, ...saysPause(site, true)];
  if (wasPaused) return { text, commands, changes };
  return {
    text: `${text} This stops if it is paused for another reason.`,
    early: ['not_paused'],
    checks: ['{ noted pausing || not_paused; }'],
    commands: ['note pausing', ...commands],
    changes,
  };
}

function reloadProxiesStep(site: Site): Instruction {
  const text =
    "On each of its hosts, check the files and reload HAProxy. Open sessions stay with the old process, so renew your applications' pools.";
  const changes = 'reload-haproxy';
  const options = (paths: readonly string[]): string[] => ['-c', ...paths.flatMap((path) => ['-f', path])];
  const proxies = site.hosts?.proxies;
  if (!proxies) {
    const onEach = (command: (paths: string[]) => string[]): string[] =>
      site.proxies.flatMap(({ host, paths }) =>
        host === undefined
          ? forProxies([`on "$proxy" ${words(...command(paths))}`])
          : words('on', host, ...command(paths)),
      );
    return {
      text,
      checks: onEach((paths) => ['haproxy', ...options(paths)]),
      commands: onEach(() => ['systemctl', 'reload', 'haproxy']),
      changes,
    };
  }
  const manual = proxies.filter(({ unit }) => !unit).map(({ host }) => ` On ${host.name}, do it by hand.`);
  return {
    text: text + manual.join(''),
    early: proxies.flatMap(({ files }) => files.map(isUnchanged)),
    checks: proxies.map(({ host, executable, paths }) => words('on', host.name, executable, ...options(paths))),
    commands: proxies.flatMap(({ host, unit }) => (unit ? words('on', host.name, 'systemctl', 'reload', unit) : [])),
    changes,
    isByHand: manual.length > 0,
  };
}

function describeNodes(nodes: readonly string[], { labels }: Site): string {
  if (nodes.length === labels.size) return 'every node';
  return nodes.map((node) => labels.get(node)).join(', ');
}
