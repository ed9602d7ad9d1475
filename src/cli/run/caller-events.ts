import { resolve } from 'node:path';
import type { HistoryEvent } from '../../history/events.js';
import type { FileJob } from '../../run/jobs/prepare.js';
import type { Job, JobListener } from '../../run/jobs/job.js';
import { fileOfScenario } from '../../scenario/file/files.js';
import { spareLoad } from '../../scenario/file/load.js';
import { exitCodeOf } from '../exit-code.js';
import { findReport } from '../../run/output/directory.js';

/** The lines of `run --events`. Their names and fields are a contract: docs/guides/other-languages.md. */
export type CallerEvent =
  | { event: 'fault'; fault: string; node: string }
  | { event: 'recovered' }
  | { event: 'end'; verdict: string; exitCode: number; headline: string; cause: string | null; report: string | null };

type Emit = (event: CallerEvent) => void;

/** Makes a job the test of an application: its caller has sessions of its own, and times them by the run's events. */
export function adaptToCaller(job: FileJob): FileJob {
  const expect = { ...job.scenario.expect };
  const scenario = { ...job.scenario, expect, hasCaller: true as const, testExpects: Object.keys(expect) };
  if (job.file === fileOfScenario(scenario.name)) spareLoad(scenario);
  // A second run would break the cluster while the caller no longer expects it.
  return { ...job, scenario, isRepeatedByCaller: true };
}

/** Turns the events of one run into the few that a caller waits for. */
class CallerEvents {
  /** The numbers of the injections that have been announced. */
  private readonly announced = new Set<number>();
  private isRecovered = false;

  constructor(private readonly emit: Emit) {}

  follow(event: HistoryEvent): void {
    if (event.kind === 'fault' && event.stage === 'effective' && event.beside === undefined) this.announce(event);
    // It takes effect only with the caller's next commit, so the caller must hear of it before that.
    if (event.kind === 'fault-armed') this.announce(event);
    if (event.kind === 'waited' && event.what === 'recovered') this.isRecovered = event.reached;
    // The routes have been awaited by then too.
    if (event.kind === 'phase' && event.phase === 'drain' && this.isRecovered) this.emit({ event: 'recovered' });
  }

  private announce({ fault, node, injection }: { fault: string; node: string; injection: number }): void {
    if (this.announced.has(injection)) return;
    this.announced.add(injection);
    this.emit({ event: 'fault', fault, node });
  }
}

/** Adds the lines for the caller to what a listener shows of each run. */
export function addCallerEvents(listener: JobListener<Job>, emit: Emit = printEvent): JobListener<Job> {
  return {
    openView: async (job) => {
      const view = await listener.openView?.(job);
      const events = new CallerEvents(emit);
      return {
        event: (event) => {
          events.follow(event);
          view?.event(event);
        },
        line: (text) => view?.line(text),
        close: () => view?.close(),
      };
    },
    onEnd: async (job, outcome) => {
      await listener.onEnd(job, outcome);
      const { verdict, headline, cause } = outcome.result;
      const report = findReport(resolve(outcome.directory)) ?? null;
      emit({ event: 'end', verdict, exitCode: exitCodeOf([outcome]), headline, cause, report });
    },
  };
}

function printEvent(event: CallerEvent): void {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}
