import type { Side } from '../../../scenario/steps/operations.js';
import type { Edit } from '../../../cluster/source/edit.js';
import type { Site } from './site.js';
import type { Machine } from './machines.js';
import { words, type Instruction } from './shell.js';

/** The steps that change Patroni's unit and its watchdog device. */

/** Checks a property of the unit, as systemd spells it. */
export function unitShows({ host, unit }: Machine, name: string, value: string): string {
  return words('prints', `${name}=${value}`, host, 'systemctl', 'show', '-p', name, unit);
}

/** The lines of a node's drop-in. */
export function unitLines(edits: readonly Edit[], node: string): string[] {
  return edits.flatMap((edit) =>
    edit.of === 'unit' && edit.node === node && /^[A-Z]/.test(edit.key) ? `${edit.key}=${edit.value}` : [],
  );
}

/** Its name sorts after `override.conf`, since the last drop-in wins. */
function dropIn({ host, unit }: Machine, name: string, lines: readonly string[], as: Side): string[] {
  const path = `/etc/systemd/system/${unit}.d/patroni-chaos-${name}.conf`;
  return [words(as === 'after' ? 'add_drop_in' : 'remove_drop_in', host, path, '[Service]', ...lines)];
}

/** A host as part of a file's name that needs no quotes. */
function inName(host: string): string {
  return host.replaceAll(/[^\w.@-]/g, '_');
}

function formatTimespan(seconds: number): string {
  return [seconds >= 60 && `${Math.floor(seconds / 60)}min`, seconds % 60 > 0 && `${seconds % 60}s`]
    .filter(Boolean)
    .join(' ');
}

/** One step for each machine, so that the rollback knows which have changed. */
export function unitStep(machine: Machine, { edits, backup }: Site, as: Side): Instruction {
  const { node, host, unit, facts } = machine;
  const lines = unitLines(edits, node);
  const enables = edits.some((edit) => edit.of === 'unit' && edit.node === node && edit.key === 'enabled');
  const what = [lines.length > 0 && `add a drop-in with \`${lines.join('`, `')}\``, enables && 'enable it'];
  const text =
    as === 'after'
      ? `Change Patroni's unit on ${host}: ${what.filter(Boolean).join(', and ')}. Patroni goes on running.`
      : `Put Patroni's unit on ${host} back as it was.`;
  const changes = `unit.${inName(host)}`;
  const audited = facts?.unit?.shown;
  if (!audited) return { text, commands: [], changes, isByHand: true };
  // systemd shows times under other names, and in its own spelling.
  const wanted = [...lines, ...(enables ? ['UnitFileState=enabled'] : [])].map((line) =>
    line.replace(/Sec=(\d+)$/, (_all, seconds: string) => `USec=${formatTimespan(Number(seconds))}`).split('='),
  );
  const systemctl = (...command: string[]): string => words('on', host, 'systemctl', ...command, unit);
  const written = lines.length > 0 ? dropIn(machine, backup.replace('before-', ''), lines, as) : [];
  if (as === 'after') {
    const checks = wanted.map(([name = '']) => unitShows(machine, name, audited[name] ?? ''));
    const effects = wanted.map(([name = '', value = '']) => unitShows(machine, name, value));
    const commands = [...written, ...(enables ? [systemctl('enable')] : []), ...effects];
    return { text, early: checks, checks, commands, changes };
  }
  // `disable` would also remove the link by which systemd finds a linked unit.
  const state = audited['UnitFileState'] ?? '';
  const undo = {
    disabled: [systemctl('disable')],
    'enabled-runtime': [systemctl('disable'), systemctl('enable', '--runtime')],
  }[state];
  const stays = enables && !undo ? ` It was \`${state}\`, and stays enabled.` : '';
  return { text: text + stays, commands: [...written, ...((enables && undo) || [])], changes };
}

/** `+` runs a command as root (systemd 231), and `-` lets Patroni start without it. */
export function deviceStep(machine: Machine, { backup }: Site, as: Side): Instruction[] {
  const { host, user, device, facts } = machine;
  const state = facts?.watchdog?.device;
  const isUsable = words('on', host, 'runuser', '-u', user, '--', 'test', '-w', device);
  const changes = `device.${inName(host)}`;
  if (state === 'usable') {
    const text = `Check that Patroni's user may still write to the watchdog device of ${host}.`;
    return as === 'after' ? [{ text, early: [isUsable], commands: [isUsable] }] : [];
  }
  // A host with a hardware watchdog needs no softdog.
  const load = ['/bin/sh', '-c', `test -e ${words(device)} || /sbin/modprobe softdog`];
  const chown = ['/bin/chown', user, device];
  const lines = [...(state === 'denied' ? [] : [load]), chown].map(
    (command) => `ExecStartPre=-+${words(...command).replaceAll('%', '%%')}`,
  );
  const isByHand = facts !== undefined && !facts.unit;
  const atStart = isByHand ? [] : dropIn(machine, `watchdog-${backup.replace('before-', '')}`, lines, as);
  const owner = `"$saved/${changes}"`;
  if (as === 'before') {
    const text = `Give the watchdog device of ${host} back to its saved owner, unless it has got another since. A softdog stays loaded until the next boot.`;
    const isOurs = `test "$(${words('on', host, 'stat', '-Lc', '%U', device)})" = ${words(user)}`;
    const giveBack = `if test -s ${owner} && ${isOurs}; then ${words('on', host, 'chown')} "$(cat ${owner})" ${words(device)}; fi`;
    return [{ text, commands: [...atStart, giveBack], changes }];
  }
  const audited = facts?.watchdog?.owner;
  const checks = audited ? [words('prints', audited, host, 'stat', '-Lc', '%U:%G, mode %a', device)] : [];
  const byHand = isByHand ? ` No unit is known: have \`${words(...chown)}\` run after each boot yourself.` : '';
  return [
    {
      text: `Give Patroni's user on ${host} a watchdog device, now and at each start.${byHand}`,
      early: checks,
      checks,
      commands: [
        ...(state === 'denied' ? [] : [words('on', host, ...load)]),
        `{ test -s ${owner} || ${words('on', host, 'stat', '-Lc', '%U', device)} > ${owner}; }`,
        words('on', host, ...chown),
        ...atStart,
        isUsable,
      ],
      changes,
      isByHand,
    },
  ];
}

/** The kernel lets one process open a watchdog, and has two names for the first. */
export function deviceIsFree({ host, user, device }: Machine): string {
  const names = /^\/dev\/watchdog0?$/.test(device) ? ['/dev/watchdog', '/dev/watchdog0'] : [device];
  return words('is_free', host, user, ...names);
}

export function deviceIsOpen({ host, user, device }: Machine): string {
  return words('has_open', host, user, device);
}
