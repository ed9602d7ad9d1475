import type { Stake } from '../../cluster/state/kind.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { differencesOf } from '../../cluster/state/registry.js';
import { EnvironmentError } from '../../core/errors.js';
import { describeCutOff, type Difference } from '../../history/cluster-state.js';
import type { StateListener } from './protect.js';

export const ROUTE_DOWN = 'ROUTE_DOWN';

const HEALS = {
  undone: 'The fault is undone.',
  none: 'No fault is in force.',
  failed: 'A fault could not be undone: run `patroni-chaos heal` afterwards.',
} as const;

/** The state of a user's cluster over all runs of one command. */
export class StateLog implements StateListener {
  private readonly announced = new Set<string>();
  private readings: { first: StateReading; last: StateReading } | undefined;

  constructor(private readonly log: (line: string) => void) {}

  get hasRun(): boolean {
    return this.readings !== undefined;
  }

  /** Between the start of the first run and the end of the latest. Undefined until a run has ended. */
  get differences(): Difference[] | undefined {
    return this.readings && differencesOf(this.readings.first, this.readings.last);
  }

  /** After the latest run; undefined where that is not known. */
  get leader(): string | undefined {
    return this.readings?.last.dcs?.leader ?? undefined;
  }

  /** The reading after the latest run. */
  get latest(): StateReading | undefined {
    return this.readings?.last;
  }

  /** Returns the error that ends the command if its runs have left a route dead. */
  findCutOff(): EnvironmentError | null {
    const text = describeCutOff(this.differences);
    return text === undefined ? null : new EnvironmentError(`${text} No further run begins.`, { code: ROUTE_DOWN });
  }

  /** These are not logged again, since a plan has shown them. */
  markAnnounced(stakes: readonly Pick<Stake, 'text'>[]): void {
    for (const { text } of stakes) this.announced.add(text);
  }

  onStakes(stakes: readonly Stake[]): void {
    for (const { text } of stakes) if (!this.announced.has(text)) this.log(text);
    this.markAnnounced(stakes);
  }

  onHeal(outcome: keyof typeof HEALS): void {
    this.log(`${HEALS[outcome]} Waiting for the members, to report their state.`);
  }

  onRestore(leader: string, first: string): void {
    this.log(`Switching back to ${first}, since clients are cut off while ${leader} is the leader`);
  }

  onReadings(before: StateReading, after: StateReading): void {
    this.readings = { first: this.readings?.first ?? before, last: after };
  }
}
