/** A scenario with the facts that decide where and when it runs. */
export interface Planned {
  name: string;
  /** Key of its settings. Scenarios with the same key can share a stack without changing its settings. */
  settings: string;
  /** It needs a stack that no run has used. Others may use the same stack afterwards. */
  fresh: boolean;
  /** It judges the bring-up of its stack, which therefore cannot be started ahead. */
  bringsUp: boolean;
  /** It is meant to fail. */
  planted: boolean;
  ms: number;
}

/** What a worker ran last; null for a worker without a stack. */
export type Held = Pick<Planned, 'settings'> | null;

/** Maximum of runs of one scenario. The last one counts, whatever its result. */
export const MOST_RUNS = 3;

/**
 * The runs that are still to be handed out. Scenarios with the most common settings go first, the longest first, to any
 * worker. Each other group of settings belongs to one worker as long as there is other work. Such a group starts as
 * late as it can without being the last to end. So stacks rarely change, and each new one comes up during another run.
 */
export class Queue {
  private readonly waiting: Planned[];
  /** Scenarios that a saturated machine has disturbed once. They come after all others. */
  private readonly disturbed: Planned[] = [];
  /** Scenarios that have one run left. They come last. */
  private readonly lastRuns: Planned[] = [];
  private readonly runs = new Map<string, number>();
  /** The groups that a worker has begun. */
  private readonly begun = new Set<string>();
  /** The settings that most scenarios have. */
  readonly common: string | undefined;

  constructor(scenarios: readonly Planned[]) {
    this.waiting = [...scenarios];
    this.common = groupsOf(scenarios).toSorted(byCount)[0]?.[0]?.settings;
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
    if (this.waiting.length > 0) return this.handOut(this.waiting, this.choose(held, workers));
    const repeats = this.disturbed.length > 0 ? this.disturbed : this.lastRuns;
    return workers <= this.mostWorkers(allowed) ? this.handOut(repeats, repeats[0]) : null;
  }

  /** Queues a scenario again. Returns false if it has reached the maximum of runs. */
  putBack(scenario: Planned, { wasDisturbed }: { wasDisturbed: boolean }): boolean {
    const made = this.runs.get(scenario.name) ?? 0;
    if (made >= MOST_RUNS) return false;
    if (made === MOST_RUNS - 1) this.lastRuns.push(scenario);
    else (wasDisturbed ? this.disturbed : this.waiting).push(scenario);
    return true;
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

  private choose(held: Held, workers: number): Planned | undefined {
    const groups = groupsOf(this.waiting).toSorted((a, b) => length(b) - length(a));
    const common = groups.find((group) => settingsOf(group) === this.common);
    const others = groups.filter((group) => group !== common);
    const own = others.find((group) => settingsOf(group) === held?.settings);
    const untouched = others.filter((group) => !this.begun.has(settingsOf(group)));
    const leftMs = length(this.waiting) / workers;
    const due = untouched.find((group) => length(group) >= leftMs);
    const group = own ?? due ?? common ?? untouched[0] ?? others[0] ?? [];
    return group.toSorted(byTurn)[0];
  }

  private handOut(from: Planned[], chosen: Planned | undefined): Planned | null {
    if (!chosen) return null;
    from.splice(from.indexOf(chosen), 1);
    this.begun.add(chosen.settings);
    this.runs.set(chosen.name, (this.runs.get(chosen.name) ?? 0) + 1);
    return chosen;
  }
}

function groupsOf(scenarios: readonly Planned[]): Planned[][] {
  const keys = [...new Set(scenarios.map(({ settings }) => settings))];
  return keys.map((key) => scenarios.filter(({ settings }) => settings === key));
}

function settingsOf(group: readonly Planned[]): string {
  return group[0]?.settings ?? '';
}

function byCount(a: readonly Planned[], b: readonly Planned[]): number {
  return b.length - a.length;
}

/**
 * Order within a group, so that it needs few stacks: first scenarios that judge the bring-up, last those that need a
 * new stack, and then those that are meant to fail, after which the stack is replaced. The longest first.
 */
function byTurn(a: Planned, b: Planned): number {
  const turn = ({ bringsUp, fresh, planted }: Planned) => (bringsUp ? 0 : planted ? 3 : fresh ? 2 : 1);
  return turn(a) - turn(b) || b.ms - a.ms;
}

function length(group: readonly Planned[]): number {
  return group.reduce((sum, { ms }) => sum + ms, 0);
}
