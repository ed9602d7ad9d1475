import { changing, type Edit } from '../../cluster/source/edit.js';
import { patronictlArguments, type Operation } from '../../scenario/steps/operations.js';
import { formatList } from '../../core/words.js';
import { describeChanges } from '../../deployment/input/places.js';
import { enactmentOf, type Enactment } from '../../deployment/input/enactment.js';
import type { Plan } from '../plan/plan.js';
import { controlOf, type Machine } from '../../run/rehearsal/script/machines.js';
import { HERE, words } from '../../run/rehearsal/script/shell.js';
import { RUNBOOK_SCRIPT, type Site } from '../../run/rehearsal/script/site.js';
import { unitLines } from '../../run/rehearsal/script/unit-steps.js';
import type { PlainStep } from '../result.js';
import { operationsFor } from './order.js';

const SERVER_OPTIONS = "A `default-server` line goes above the servers, and a server's own option overrules it";

/** One fix, and the cluster that gets it. */
interface Context {
  plan: Plan;
  site: Site;
  edits: readonly Edit[];
}

/** Returns the operations of one fix as a DBA would type them, without the script's guards and backups. */
export function listPlainSteps(context: Context): PlainStep[] {
  const { plan, site, edits } = context;
  const operations = operationsFor(plan, edits, 'after');
  const has = (name: Operation['do']): boolean => operations.some((one) => one.do === name);
  // These take more than a command: a variable, a file in a container, a host without a unit, or the user's own pause.
  const lacksUnit = site.machines.length < site.labels.size || site.machines.some(({ facts }) => facts && !facts.unit);
  const needsScript =
    listEnactments(context).some(({ isOfVariable }) => isOfVariable) ||
    (has('copy-patroni') && (site.compose !== undefined || lacksUnit)) ||
    (has('restart-patroni') && !has('pause')) ||
    (has('resume') && !has('pause') && site.operations.some((one) => one.do === 'restart-patroni'));
  if (needsScript) return [{ text: `No short command is safe here: follow ${RUNBOOK_SCRIPT}` }];
  return operations.flatMap((operation) => describeOperation(operation, context));
}

function describeOperation(operation: Operation, context: Context): PlainStep[] {
  const { site, edits } = context;
  const machines = site.machines.filter(({ node }) => !('nodes' in operation) || operation.nodes.includes(node));
  const onEach = (text: string, write: (machine: Machine) => string): PlainStep[] =>
    [...Map.groupBy(machines, write)].map(([command, same]) => ({
      text: `On ${formatList(same.map(({ host }) => host))}, ${text}`,
      command,
    }));
  const control = (text = ''): PlainStep => callPatronictl(operation, site, text);
  switch (operation.do) {
    case 'verify-members':
      // Under another KillMode, the restart would stop PostgreSQL, which stays down during the pause.
      return listEnactments(context).some(({ by }) => by === 'restart-patroni') &&
        !edits.some(({ of }) => of === 'unit')
        ? onEach('begin only if this says `process`', ({ unit }) => words('systemctl', 'show', '-p', 'KillMode', unit))
        : [];
    case 'add-watchdog':
      return onEach(
        'now and at each boot',
        ({ device, user }) =>
          `if ! test -e ${words(device)}; then modprobe softdog; fi; ${words('chown', user, device)}`,
      );
    case 'edit-unit':
      return machines.flatMap((machine) => editUnit(machine, edits));
    case 'copy-patroni':
      return [{ text: `Edit Patroni's configuration: ${listChanges(context, ({ nodes }) => nodes.length > 0)}` }];
    case 'copy-haproxy':
      return [
        {
          text: `Edit HAProxy's configuration: ${listChanges(context, ({ by }) => by === 'reload-haproxy')}. ${SERVER_OPTIONS}`,
        },
      ];
    case 'reload-patroni':
      return onEach('the leader last', ({ unit }) => words('systemctl', 'kill', '-s', 'HUP', '--kill-who=main', unit));
    case 'restart-patroni':
      return onEach('one at a time and the leader last', ({ unit }) => words('systemctl', 'restart', unit));
    case 'verify-device':
      return [
        ...onEach(
          'check that `GET /patroni` has no `watchdog_failed`, and that root finds no open file with this',
          ({ device }) => `find /proc/[0-9]*/fd -ignore_readdir_race -lname ${words(`${device}*`)}`,
        ),
        {
          text: 'If a check fails, set `mode: automatic` under watchdog there and restart Patroni. Then resume all the same, since a paused cluster has no failover',
        },
      ];
    case 'reload-haproxy':
      return reloadProxies(site);
    case 'edit-config':
      return [control(operation.hba && `, add ${listChanges(context, ({ where }) => where === 'dynamic', 'hba')}`)];
    case 'pause':
    case 'resume':
      return [control()];
    case 'restart-replicas':
      return [control(', once `patronictl list` shows the pending restarts')];
    case 'restart-leader':
      return [control(', once the replicas stream (this interrupts writes)')];
    case 'confirm':
    case 'verify-watchdog':
    case 'verify-settings':
    case 'verify-routes':
      return [];
  }
}

function listEnactments({ plan, edits }: Context): Enactment[] {
  return edits.map((edit) => enactmentOf(plan.input, plan.standard.configuration, edit));
}

function listChanges({ plan, edits }: Context, isDue: (enactment: Enactment) => boolean, kind?: Edit['of']): string {
  const due = changing(edits).filter((edit) => isDue(enactmentOf(plan.input, plan.standard.configuration, edit)));
  return describeChanges(
    plan.input,
    due.filter(({ of }) => of === (kind ?? of)),
  ).join('; ');
}

/** Without `--force`, patronictl shows what it will change, and asks. */
function callPatronictl(operation: Operation, site: Site, note: string): PlainStep {
  const args = patronictlArguments(operation, { scope: site.identity.scope, version: site.version });
  const { host, patronictl } = controlOf(
    site,
    args.filter((word) => word !== '--force'),
  );
  if (!site.compose) return { text: `On ${host === HERE ? 'a node' : host}${note}`, command: words(...patronictl) };
  return {
    text: `Run${note}`,
    command: words('docker', 'compose', ...site.compose.options, 'exec', host, ...patronictl),
  };
}

function editUnit({ node, host, unit }: Machine, edits: readonly Edit[]): PlainStep[] {
  const lines = formatList(unitLines(edits, node).map((line) => `\`${line}\``));
  const enables = edits.some((edit) => edit.of === 'unit' && edit.node === node && edit.key === 'enabled');
  return [
    ...(lines
      ? [{ text: `On ${host}, add ${lines} below \`[Service]\``, command: words('systemctl', 'edit', unit) }]
      : []),
    ...(enables ? [{ text: `On ${host}`, command: words('systemctl', 'enable', unit) }] : []),
  ];
}

function reloadProxies({ compose, hosts, proxies }: Site): PlainStep[] {
  const all =
    hosts?.proxies.map((one) => ({ ...one, host: one.host.name })) ??
    proxies.map(({ host = 'each host of HAProxy', paths }) => ({
      host,
      paths,
      executable: 'haproxy',
      unit: 'haproxy',
    }));
  return all.flatMap(({ host, paths, executable, unit }): PlainStep | PlainStep[] => {
    if (!unit || compose?.shared.includes(host)) return { text: `On ${host}, reload HAProxy` };
    if (compose) {
      const recreate = ['up', '-d', '--no-deps', '--build', '--force-recreate', host];
      return {
        text: 'Replace its container, which ends its sessions',
        command: words('docker', 'compose', ...compose.options, ...recreate),
      };
    }
    const check = words(executable, '-c', ...paths.flatMap((path) => ['-f', path]));
    return [
      { text: `On ${host}`, command: check },
      { text: 'If that passes, reload, and then renew your pools', command: words('systemctl', 'reload', unit) },
    ];
  });
}
