import { basename } from 'node:path';
import { parseTimespan } from '../core/systemd-timespan.js';
import type { FileLine } from '../core/user-text.js';
import type { Launch } from '../cluster/source/source.js';
import { unitSchema, type Unit } from '../cluster/topology/layout.js';
import { restartsAfterKill } from '../cluster/topology/twin/unit.js';
import { splitWords } from './systemd-unit.js';

/** A line `Key=text` of a unit, from its file or from `systemctl show`. */
export interface UnitLine extends FileLine {
  key: string;
}

/** The lists of exit statuses that overrule `Restart`, in the order in which systemd asks them (service_shall_restart). */
export const STATUS_KEYS = ['RestartPreventExitStatus', 'RestartForceExitStatus', 'SuccessExitStatus'] as const;

/** The commands that systemd runs between a crash and the restart. It skips ExecStop after a crash. */
export const COMMAND_KEYS = ['ExecStopPost', 'ExecCondition', 'ExecStartPre', 'ExecStart'];

/** Programs and built-ins of the shell that wait for nothing. HAProxy's own unit checks its configuration. */
const QUICK =
  /^(\.|:|\[|cd|chgrp|chmod|chown|cp|echo|exit|export|install|ln|logger|mkdir|modprobe|mv|restorecon|rm|set|setfacl|source|sysctl|test|touch|true|ulimit|umask|haproxy)$/;
const WRAPPER = /^(sudo|env|exec|(ba|da)?sh)$/;
const SLEEP_UNITS_MS: Readonly<Record<string, number>> = { '': 1000, s: 1000, m: 60_000, h: 3_600_000 };

/** Returns the line that decides about a restart after SIGKILL against `Restart`, if one does. */
export function findOverrulingLine(unit: readonly UnitLine[], restart: Unit['restart']): UnitLine | undefined {
  // A number is an exit code, so 9 does not stand for the signal.
  const [prevent, force, success] = STATUS_KEYS.map((name) =>
    unit.findLast(({ key, text }) => key === name && /(^|\s)(SIG)?KILL(\s|$)/.test(text)),
  );
  const restartsIfClean = restart === 'always' || restart === 'on-success';
  const restarts = prevent ? false : force ? true : success ? restartsIfClean : restartsAfterKill({ restart });
  return restarts === restartsAfterKill({ restart }) ? undefined : (prevent ?? force ?? success);
}

/** What a unit runs between a crash of its program and the restart. */
export interface RestartCommands {
  /** The sum of their sleeps. */
  sleepMs: number;
  /** The line that sleeps longest. */
  sleeper: UnitLine | undefined;
  /** The lines with a command that may take any time. */
  unknown: UnitLine[];
}

export function readRestartCommands(unit: readonly UnitLine[]): RestartCommands {
  const timed = unit
    .filter(({ key }) => COMMAND_KEYS.includes(key))
    .map((line) => {
      const all = splitCommands(line);
      // In ExecStart, only what precedes the program counts. Under another name, that is the last command.
      const end = line.key === 'ExecStart' ? all.findLastIndex(startsProgram) : undefined;
      const timesMs = all.slice(0, end).map(estimateCommandMs);
      const ms = timesMs.reduce<number>((sum, one) => sum + (one ?? 0), 0);
      return { line, ms, isKnown: !timesMs.includes(undefined) };
    });
  return {
    sleepMs: Math.round(timed.reduce((sum, { ms }) => sum + ms, 0)),
    sleeper: timed.filter(({ ms }) => ms > 0).toSorted((a, b) => b.ms - a.ms)[0]?.line,
    unknown: timed.filter(({ isKnown }) => !isKnown).map(({ line }) => line),
  };
}

/** Returns the words of each command in a line, also in the script of `sh -c`. */
function splitCommands(line: UnitLine): string[][] {
  const words = splitWords([{ ...line, text: line.text.replace(/^[-+!:@]+/, '') }]);
  const script = words.map(({ text }) => text).join(' ');
  return script
    .split(/;|&&|\|\|/)
    .map((command) => command.split(/\s+/).filter(Boolean))
    .filter((command) => command.length > 0);
}

function startsProgram(words: readonly string[]): boolean {
  return words.some((word) => /^(patroni|haproxy|pgbouncer)$/.test(basename(word)));
}

/** Undefined unless it is a plain sleep, or a program that ends at once. */
function estimateCommandMs(words: readonly string[]): number | undefined {
  if (words.some((word) => /\$\(|`|\|/.test(word))) return undefined;
  const start = words.findIndex((word) => !WRAPPER.test(basename(word)) && !/^-\w+$|^\w+=/.test(word));
  const [program = ':', ...args] = start < 0 ? [] : words.slice(start);
  if (basename(program) !== 'sleep') return QUICK.test(basename(program)) ? 0 : undefined;
  const totalMs = args.reduce((sum, arg) => {
    const [, number, unit = ''] = /^([\d.]+)([smh]?)$/.exec(arg) ?? [];
    return sum + Number(number) * (SLEEP_UNITS_MS[unit] ?? Number.NaN);
  }, 0);
  return Number.isNaN(totalMs) ? undefined : totalMs;
}

/**
 * Returns what becomes of a killed proxy: how long it stays down, or the line by which it does so for good. A drop-in
 * alone does not tell, and neither does a value that cannot be read, or a command that may take any time.
 */
export function readRestart(unit: readonly UnitLine[]): Pick<Launch, 'staysDown' | 'restartDelayMs'> {
  const [start, restart, delay] = ['ExecStart', 'Restart', 'RestartSec'].map((name) =>
    unit.findLast(({ key }) => key === name),
  );
  const { data: policy } = unitSchema.shape.restart.safeParse(restart?.text ?? 'no');
  if (!start || !policy) return {};
  const overruling = findOverrulingLine(unit, policy);
  if (!restartsAfterKill({ restart: policy, isOverruled: overruling !== undefined })) {
    const { path, line } = overruling ?? restart ?? start;
    return { staysDown: { path, line, manager: 'systemd' } };
  }
  const delayMs = parseTimespan(delay?.text ?? '100ms');
  const { sleepMs, unknown } = readRestartCommands(unit);
  return { restartDelayMs: typeof delayMs === 'number' && unknown.length === 0 ? delayMs + sleepMs : undefined };
}
