import type { Pressure } from '../../../core/pressure.js';
import { formatDuration } from '../../../core/units.js';
import { findFault } from '../../../scenario/faults/registry.js';
import type { MachinePressure } from '../../../history/events.js';
import { phaseStart, type Facts } from '../events/facts.js';
import { durationOf, longest, overlapMs, totalOf, type Interval } from '../../../core/interval.js';
import { recoveryWorkOf } from '../rejoin/recovery-work.js';
import { findStalls } from './stalls.js';
import { describeSuspensions } from './suspensions.js';

/** A stretch of time in which the machine was saturated. */
interface Spell extends Interval {
  /** Event ids of its periods. */
  events: number[];
}

export interface MachineHealth {
  /** False: the kernel reported nothing, or the history is older than the observer. */
  measured: boolean;
  /** The spells that are long enough to slow the cluster's work, from the first fault to the tear-down. */
  spells: Spell[];
  /** The spells in which it was saturated or may have been. A starved engine also delays its readings. */
  doubtfulSpells: Spell[];
  /** When programs were seen to stand still. Only a stall can explain a demotion, a refusal or an error. */
  stalls: Interval[];
  suspensions: Interval[];
  /** The total of the periods in which the engine's load could not be read. */
  unknownMs: number;
  /** The total of all saturated periods in the same time, however short the spell. */
  saturatedMs: number;
  /** The total of the periods in which the scenario's own load or recovery work may take the whole machine. */
  askedForMs: number;
  /** Whether some of them were saturated by a disk. */
  hasBusyDisk: boolean;
  /** The total of all measured periods. */
  measuredMs: number;
  /** The worst share of any period: the highest; for `idleShare`, the lowest. */
  worst: { cpuStalledShare?: number; ioStalledShare?: number; stealShare?: number; idleShare?: number };
}

/**
 * A saturated period has less idle time than this, and tasks that wait for a core. Measured on two cores: a single run
 * had such periods for 1 s in a row at most, while nodes started and promoted. Beside two busy loops all periods were
 * saturated: idle 1 % at most, waiting 90 % or more.
 */
const BUSY_BELOW_IDLE = 0.1;
/** Tasks waited for a core for at least this share of a saturated period (PSI). */
const WAITING_ABOVE = 0.5;
/** Where the kernel has no PSI: at least this many runnable tasks per core, without the one that measures. */
const WAITING_RUNNABLE = 1;
/**
 * From this share on, time taken by the host or by our group's quota makes tasks late, however idle the machine seems.
 */
const TAKEN_ABOVE = 0.25;
/** From this share on, waiting in our own control group counts as saturation. */
const OWN_WAITING_ABOVE = 0.5;
/**
 * Tasks waited for a disk for at least this share of a period that a disk saturated (PSI). In 204 runs of 90 scenarios
 * the share was 0.02 in the median and 0.3 at most, rejoins and base backups included.
 */
const DISK_WAITING_ABOVE = 0.5;
/** On a slow disk the load itself makes tasks wait. The share must be this many times that of the steady phase. */
const ABOVE_STEADY = 2;

/** The shortest spell that counts: when a node starts, the cluster's own work takes all cores for a second or two. */
const SUSTAINED_MS = 3000;
/** The longest break within a spell: a single period that was not quite saturated. */
const BREAK_MS = 1500;

/** Whether the machine could keep up from the first fault on. Before it, the runner checks that (run/load/steady.ts). */
export function machineHealthOf(facts: Facts, hasUnpacedLoad = false): MachineHealth {
  const fromMs = facts.firstFaultMs ?? facts.load.fromMs;
  const periods = facts.machine.filter((period) => period.t > fromMs).map(decidingPressure);
  const isDiskBusy = diskTestOf(facts);
  // The scenario has asked for this work, so it excuses nothing. A checkpoint may be spread, and mostly sleep.
  const work = recoveryWorkOf(facts).filter(({ kind }) => kind !== 'checkpoint');
  const isAskedFor = ({ t, periodMs }: MachinePressure): boolean =>
    hasUnpacedLoad || work.some((one) => t > one.fromMs && t - periodMs < one.fromMs + (one.ms ?? 0));
  const saturated = periods.filter((period) =>
    isAskedFor(period) ? (period.stealShare ?? 0) >= TAKEN_ABOVE : isSaturated(period) || isDiskBusy(period),
  );
  const unknown = periods.filter((period) => isUnknown(period) && !isAskedFor(period));
  const toInterval = ({ t, periodMs }: MachinePressure): Interval => ({ fromMs: t - periodMs, toMs: t });
  const shortages = {
    any: [...saturated, ...unknown].map(toInterval),
    disk: saturated.filter(isDiskBusy).map(toInterval),
  };
  return {
    stalls: findStalls(facts, shortages),
    suspensions: facts.suspensions,
    measured: periods.length > 0,
    spells: spellsOf(saturated),
    unknownMs: totalMs(periods.filter(isUnknown)),
    doubtfulSpells: spellsOf([...new Set([...saturated, ...unknown])].sort((a, b) => a.t - b.t)),
    saturatedMs: totalMs(saturated),
    askedForMs: totalMs(periods.filter(isAskedFor)),
    hasBusyDisk: periods.some(isDiskBusy),
    measuredMs: totalMs(periods),
    worst: worstOf(periods),
  };
}

/** The period with the figures of the engine's machine, unless the harness's own was saturated. */
export function decidingPressure(period: MachinePressure): MachinePressure {
  const { id, kind, t, unc, src, periodMs, engine } = period;
  if (engine === undefined || isSaturated(period)) return period;
  return { ...engine, id, kind, t, unc, src, periodMs, engine };
}

/** Whether the engine's load could not be read in that period. It does not count as idle. */
export function isUnknown({ engine }: MachinePressure): boolean {
  return engine === null;
}

/** Whether a task that wanted to run in that period had to wait for a core. */
export function isSaturated(pressure: Pressure): boolean {
  const { idleShare = 1, cpuStalledShare, runnablePerCore = 0 } = pressure;
  const { stealShare = 0, throttledShare = 0, ownStalledShare = 0 } = pressure;
  if (stealShare >= TAKEN_ABOVE || throttledShare >= TAKEN_ABOVE || ownStalledShare >= OWN_WAITING_ABOVE) return true;
  const waits = cpuStalledShare === undefined ? runnablePerCore >= WAITING_RUNNABLE : cpuStalledShare >= WAITING_ABOVE;
  return idleShare < BUSY_BELOW_IDLE && waits;
}

/**
 * Returns the test whether a disk saturated a period, compared with the steady phase. It excludes all that follows a
 * fault that makes its target wait for a disk: such a fault would excuse itself. CPU faults need no such rule, since
 * they leave the cores idle.
 */
function diskTestOf(
  { machine, phases, load, faults }: Facts,
  minShare = DISK_WAITING_ABOVE,
): (pressure: MachinePressure) => boolean {
  const steadyToMs = phaseStart(phases, 'faults') ?? 0;
  const steady = worstOf(machine.filter(({ t }) => t > load.fromMs && t <= steadyToMs).map(decidingPressure));
  const leastShare = Math.max(minShare, ABOVE_STEADY * (steady.ioStalledShare ?? Infinity));
  const untilMs = faults.find(({ fault }) => findFault(fault)?.stallsDisk)?.t ?? Infinity;
  return ({ t, ioStalledShare = 0 }) => t < untilMs && ioStalledShare >= leastShare;
}

/** A longer pause needs a stall that was recorded. */
const SHORT_STALL_MS = 1000;

/**
 * How the machine can have caused a short stall; null if it cannot. It was saturated or unknown in one of the periods
 * around it, or tasks waited for a core in half of one and, in all, for as long as the stall. In a suite on two cores
 * a commit took 0.28 s in a second in which tasks waited for 0.81 s and the cores were idle for 0.12 s.
 * @param isInDoubt The stall proves nothing anyway, so its length does not matter.
 */
export function explainStall(facts: Facts, stall: Interval, isInDoubt: boolean): string | null {
  if (durationOf(stall) > SHORT_STALL_MS && !isInDoubt) return null;
  const around = facts.machine
    .filter(({ t, periodMs }) => t >= stall.fromMs && t - periodMs <= stall.toMs)
    .map(decidingPressure);
  const waiting = around.filter(({ cpuStalledShare = 0 }) => cpuStalledShare >= WAITING_ABOVE);
  const waitedMs = waiting.reduce((sum, { cpuStalledShare = 0, periodMs }) => sum + cpuStalledShare * periodMs, 0);
  const hasWaited = waiting.length > 0 && waitedMs >= durationOf(stall);
  // A disk that stalls for less than half a period saturates none.
  const diskWaitedMs = around
    .filter(diskTestOf(facts, 0))
    .reduce((sum, { ioStalledShare = 0, periodMs }) => sum + ioStalledShare * periodMs, 0);
  const hasWaitedForDisk = diskWaitedMs >= durationOf(stall) || around.some(diskTestOf(facts));
  if (hasWaited || hasWaitedForDisk || around.some(isSaturated)) return 'tasks waited for a core or a disk';
  return around.some(isUnknown) ? "the engine's load was unknown" : null;
}

/** Whether the machine was saturated for at least half of that time. */
export function isBusyFor({ spells }: Pick<MachineHealth, 'spells'>, time: Interval): boolean {
  return 2 * spells.reduce((sum, spell) => sum + overlapMs(spell, time), 0) >= durationOf(time);
}

/** "the machine could not keep up: no core was to spare for 12.0 s of 61.0 s". */
export function couldNotKeepUp(health: MachineHealth): string {
  const { spells, stalls, measuredMs, hasBusyDisk, unknownMs } = health;
  if (health.suspensions.length > 0) return describeSuspensions(health.suspensions);
  const stall = longest(stalls);
  if (stall && durationOf(stall) > SHORT_STALL_MS)
    return `the machine could not keep up: it stalled for ${formatDuration(durationOf(stall))}`;
  if (spells.length === 0)
    return unknownMs > 0
      ? `the machine may not have kept up: ${describeUnknown(health)}`
      : 'the machine was busy for a moment';
  const total = `${formatDuration(totalOf(spells))} of ${formatDuration(measuredMs)}`;
  const what = hasBusyDisk ? 'tasks waited for a core or a disk' : 'no core was to spare';
  const unknown = unknownMs === 0 ? '' : `, and ${describeUnknown(health)}`;
  return `the machine could not keep up: ${what} for ${total}${unknown}`;
}

/** "the engine's load is unknown for 12.0 s of 61.0 s". */
export function describeUnknown({ unknownMs, measuredMs }: MachineHealth): string {
  return `the engine's load is unknown for ${formatDuration(unknownMs)} of ${formatDuration(measuredMs)}`;
}

/** The spells of these periods that are long enough to count. */
function spellsOf(periods: readonly MachinePressure[]): Spell[] {
  const spells: Spell[] = [];
  for (const { id, t, periodMs } of periods) {
    const last = spells.at(-1);
    if (last && t - periodMs - last.toMs <= BREAK_MS) {
      last.toMs = t;
      last.events.push(id);
    } else spells.push({ fromMs: t - periodMs, toMs: t, events: [id] });
  }
  return spells.filter((spell) => durationOf(spell) >= SUSTAINED_MS);
}

function totalMs(periods: readonly MachinePressure[]): number {
  return periods.reduce((sum, { periodMs }) => sum + periodMs, 0);
}

function worstOf(periods: readonly MachinePressure[]): MachineHealth['worst'] {
  const worst: MachineHealth['worst'] = {};
  const note = (name: keyof typeof worst, share: number | undefined, worseOf: (a: number, b: number) => number) => {
    if (share !== undefined) worst[name] = worseOf(worst[name] ?? share, share);
  };
  for (const { cpuStalledShare, ioStalledShare, stealShare, idleShare } of periods) {
    note('cpuStalledShare', cpuStalledShare, Math.max);
    note('ioStalledShare', ioStalledShare, Math.max);
    note('stealShare', stealShare, Math.max);
    note('idleShare', idleShare, Math.min);
  }
  return worst;
}
