import { HARMS, type Symptom, type Warning } from '../rules/rule.js';
import type { Measure } from './measures.js';
import type { FixStatus, Observation } from './result.js';

/** A rule's warning with the harms that it explains. Its fix is tried against the first. */
export interface Diagnosis {
  warning: Warning;
  harms: [Observation, ...Observation[]];
}

/** The warnings that the drills have confirmed. A harm may have several causes; a guess only explains what has none. */
export function diagnose(warnings: readonly Warning[], harms: readonly Observation[]): Diagnosis[] {
  const [certain, guesses] = [warnings.filter(({ isGuess }) => !isGuess), warnings.filter(({ isGuess }) => isGuess)];
  const known = confirmed(certain, harms);
  return [...known, ...confirmed(guesses, unexplained(harms, known))];
}

export function unexplained(harms: readonly Observation[], diagnoses: readonly Diagnosis[]): Observation[] {
  return harms.filter((harm) => !diagnoses.some((one) => one.harms.includes(harm)));
}

function confirmed(warnings: readonly Warning[], harms: readonly Observation[]): Diagnosis[] {
  return warnings.flatMap((warning) => {
    const possible = harms.filter(
      ({ logLine }) =>
        logLine === undefined ||
        (warning.logged?.test(logLine) ?? !warnings.some(({ logged }) => logged?.test(logLine))),
    );
    const shown = (warning.symptoms ?? []).flatMap((symptom) => shownBy(symptom, possible));
    const consequences = harms.filter((one) =>
      shown.some(({ kind, drill }) => kind === one.follows && drill === one.drill),
    );
    const [first, ...others] = new Set([...shown, ...consequences]);
    return first ? [{ warning, harms: [first, ...others] }] : [];
  });
}

function shownBy({ harm, drills, lastsUntilHeal }: Symptom, harms: readonly Observation[]): Observation[] {
  const fitting = harms.filter(
    (one) => one.kind === harm && (lastsUntilHeal === undefined || lastsUntilHeal === one.lastsUntilHeal),
  );
  return drills.flatMap((name) => fitting.filter(({ drill }) => drill === name));
}

/** What a second run says of a fix. `spreadMs`: by how much two equal runs can differ. */
export function statusOf(before: Measure, after: Measure, spreadMs: number): FixStatus {
  if (after.lastsUntilHeal) return 'no-help';
  if (before.unit !== 'ms' || before.lastsUntilHeal) {
    if (!after.isHarm) return 'proven';
    // A count depends on chance too much to call a smaller one better.
    return before.unit === 'ms' ? 'helps' : 'no-help';
  }
  if (before.value - after.value > spreadMs) return after.isHarm ? 'helps' : 'proven';
  return after.value < before.value ? 'within-spread' : 'no-help';
}

/** Sorts the worst first: what misses an objective, by its kind, and then what has no end, or a later one. */
export function byGravity(a: Measure, b: Measure): number {
  const rank = ({ misses, kind, lastsUntilHeal, value }: Measure): number[] => [
    Number(misses === undefined),
    HARMS.indexOf(kind),
    Number(!lastsUntilHeal),
    lastsUntilHeal ? 0 : -value,
  ];
  const other = rank(b);
  return (
    rank(a)
      .map((part, index) => part - (other[index] ?? 0))
      .find((difference) => difference !== 0) ?? 0
  );
}
