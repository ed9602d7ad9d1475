import { messageOf } from '../../core/errors.js';
import { foldVerdicts } from '../checks/fold.js';
import type { Check } from '../checks/result.js';
import type { Crash, RunResult } from '../explain/run-result.js';

/** The exceptions of one judgement. The other parts go on, so that a bug in one part cannot hide a proven failure. */
export class Crashes {
  private readonly all: Crash[] = [];

  /** Makes a part of the result; undefined if it throws. */
  readonly attempt = <Part>(part: string, make: () => Part): Part | undefined => {
    try {
      return make();
    } catch (error) {
      this.add(part, messageOf(error));
      return undefined;
    }
  };

  /** Notes the exception of a check, if it had one, and returns the check. */
  note(check: Check | null): Check | null {
    if (check?.crash !== undefined) this.add(check.name, check.crash);
    return check;
  }

  /** Names the exceptions in the result, whose verdict is then an error, unless a failure is proven. */
  addTo(result: RunResult): RunResult {
    if (this.all.length === 0) return result;
    const crashes = [...this.all];
    const verdict = foldVerdicts([result.verdict, 'error']);
    const named = crashes.map(({ part, message }) => `The judge crashed in its part "${part}": ${message}.`).join(' ');
    if (verdict === 'fail') return { ...result, crashes, headline: `${result.headline} ${named}`.trim() };
    const { causes: _causes, remedy: _remedy, details: _details, notes: _notes, ...measured } = result;
    const cause = result.verdict === 'error' ? `${result.cause} ${named}` : named;
    return { ...measured, crashes, verdict, act: null, headline: 'patroni-chaos could not judge this run.', cause };
  }

  /** A measurement throws into every part that asks for it. Only the first of these is named. */
  private add(part: string, message: string): void {
    if (this.all.every((crash) => crash.message !== message)) this.all.push({ part, message });
  }
}
