import { grouped } from '../../../src/judge/grouped.js';

/** A scenario with the facts that decide where and when it runs. */
export interface Planned {
  name: string;
  /** Key of its stack. Scenarios with the same key can share one. */
  stack: string;
  /** Key of its settings. Changing them on a shared stack takes some seconds. */
  settings: string;
  /** It needs a stack that no run has used. */
  fresh: boolean;
  /** It judges the bring-up of its stack. It goes first, so that this is the stack that its group needs anyway. */
  bringsUp: boolean;
  /** It is meant to fail. Its stack is replaced afterwards. */
  planted: boolean;
  ms: number;
}

/** What a worker ran last; null for a worker without a stack. */
export type Held = Planned | null;

/** Maximum of runs of one scenario. The last one counts, whatever its result. */
export const MOST_RUNS = 3;

/**
 * The runs that are still to be handed out, in groups that share a stack. A worker stays with its group. The first one
 * takes the largest group, which needs no bring-up for a long time. Meanwhile the others take the shortest groups,
 * which need the most. So bring-ups are spread over the whole suite, and seldom wait for each other.
 */
export class Queue {
  private readonly waiting: Planned[];
  /** Scenarios that a saturated machine has disturbed once. They come after all others. */
  private readonly disturbed: Planned[] = [];
  /** Scenarios that have one run left. They come last. */
  private readonly lastRuns: Planned[] = [];
  private readonly runs = new Map<string, number>();
  /** The groups that a worker has begun, and not left. */
  private readonly begun = new Set<string>();
  /** The stack that most scenarios share. */
  readonly common: string | undefined;

  constructor(scenarios: readonly Planned[]) {
    this.waiting = [...scenarios];
    this.common = groupsOf(scenarios).toSorted(byCount)[0]?.[0]?.stack;
  }

  get isEmpty(): boolean {
    return this.waiting.length + this.disturbed.length + this.lastRuns.length === 0;
  }

  /**
   * How many workers may run beside each other now, where the machine carries `allowed`. A disturbed run is repeated
   * with one stack less. A last run must not be interrupted, so it runs alone.
   */
  mostWorkers(allowed: number): number {
    if (this.waiting.length > 0) return allowed;
    const isAlone = this.disturbed.length === 0 || [...this.runs.values()].includes(MOST_RUNS);
    return Math.min(allowed, isAlone ? 1 : Math.max(1, allowed - 1));
  }

  /** The next scenario for one of `workers` workers, where the machine carries `allowed`; null if it has to end. */
  take(held: Held, workers: number, allowed = workers): Planned | null {
    if (this.waiting.length > 0) return this.handOut(this.waiting, this.choose(held));
    const repeats = this.disturbed.length > 0 ? this.disturbed : this.lastRuns;
    const next = repeats.find((one) => held && groupKey(one) === groupKey(held)) ?? repeats[0];
    return workers <= this.mostWorkers(allowed) ? this.handOut(repeats, next) : null;
  }

  /** Queues a scenario again. Returns false if it has reached the maximum of runs. */
  putBack(scenario: Planned, { wasDisturbed }: { wasDisturbed: boolean }): boolean {
    const made = this.runs.get(scenario.name) ?? 0;
    if (made >= MOST_RUNS) return false;
    if (made === MOST_RUNS - 1) this.lastRuns.push(scenario);
    else (wasDisturbed ? this.disturbed : this.waiting).push(scenario);
    return true;
  }

  /** Whether the current run of a scenario is not its first. */
  isRepeat(name: string): boolean {
    return (this.runs.get(name) ?? 0) > 1;
  }

  /** Whether the current run of a scenario is the last that is allowed. */
  isLastRun(name: string): boolean {
    return (this.runs.get(name) ?? 0) >= MOST_RUNS;
  }

  /** Returns a scenario that was handed out but never begun. */
  giveBack(scenario: Planned): void {
    this.runs.set(scenario.name, (this.runs.get(scenario.name) ?? 1) - 1);
    this.waiting.push(scenario);
  }

  /** A worker ends. The next one that needs a group may take what is left of its own. */
  leave(held: Held): void {
    if (held) this.begun.delete(groupKey(held));
  }

  private choose(held: Held): Planned | undefined {
    const groups = groupsOf(this.waiting).toSorted((a, b) => length(a) - length(b));
    const own = held && groups.find((group) => keyOf(group) === groupKey(held));
    const untouched = groups.filter((group) => !this.begun.has(keyOf(group)));
    const common = untouched.find((group) => keyOf(group) === this.common);
    const group = own ?? common ?? untouched[0] ?? groups.at(-1) ?? [];
    return group.toSorted(byTurn(held))[0];
  }

  private handOut(from: Planned[], chosen: Planned | undefined): Planned | null {
    if (!chosen) return null;
    from.splice(from.indexOf(chosen), 1);
    this.begun.add(groupKey(chosen));
    this.runs.set(chosen.name, (this.runs.get(chosen.name) ?? 0) + 1);
    return chosen;
  }
}

/** A scenario that costs a bring-up wherever it runs is a group by itself. */
function groupKey({ name, stack, fresh, bringsUp, planted }: Planned): string {
  return planted || (fresh && !bringsUp) ? name : stack;
}

function groupsOf(scenarios: readonly Planned[]): Planned[][] {
  return [...grouped(scenarios, groupKey).values()];
}

function keyOf([first]: readonly Planned[]): string {
  return first ? groupKey(first) : '';
}

function byCount(a: readonly Planned[], b: readonly Planned[]): number {
  return b.length - a.length;
}

/**
 * Order within a group: first scenarios that judge the bring-up, then those with the settings that are in force. The
 * longest first.
 */
function byTurn(held: Held): (a: Planned, b: Planned) => number {
  const turn = ({ bringsUp, settings }: Planned) => (bringsUp ? 0 : settings === held?.settings ? 1 : 2);
  return (a, b) => turn(a) - turn(b) || b.ms - a.ms;
}

function length(group: readonly Planned[]): number {
  return group.reduce((sum, { ms }) => sum + ms, 0);
}
