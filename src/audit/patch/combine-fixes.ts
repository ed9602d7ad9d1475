import { UsageError } from '../../core/errors.js';
import type { Edit } from '../../rules/edit.js';
import type { Objectives, Warning } from '../../rules/rule.js';
import { warningsOf } from '../configuration.js';
import { withEdits } from '../edit-stack.js';
import type { Input, Stack } from '../input.js';

export interface CombinedFixes {
  /** Each setting once. */
  edits: Edit[];
  stack: Stack;
  /** With the fix as it was made after those before it. A fix that another one calls for is among them. */
  made: Warning[];
  leftOut: { warning: Warning; why: string }[];
}

interface State extends Pick<CombinedFixes, 'edits' | 'made'> {
  /** What the rules say with these edits. */
  warnings: Warning[];
}

type Judge = (edits: readonly Edit[]) => Promise<Warning[]>;

/**
 * Makes the fixes one after the other, the most urgent first. The rules run again after each, so that a fix builds on
 * those before it. A fix is left out if it causes a warning that cannot be fixed too.
 */
export async function combineFixes(
  input: Input,
  objectives: Objectives,
  warnings: readonly Warning[],
): Promise<CombinedFixes> {
  const judge: Judge = (edits) => warningsOf(input, objectives, edits);
  let state: State = { edits: [], made: [], warnings: await judge([]) };
  const leftOut: CombinedFixes['leftOut'] = [];
  for (const warning of warnings) {
    if (!warning.fix || state.made.some(isLike(warning))) continue;
    const next = await withFix(state, warning, judge);
    if (typeof next === 'string') leftOut.push({ warning, why: next });
    else state = next;
  }
  return { edits: state.edits, stack: await withEdits(input.stack, state.edits), made: state.made, leftOut };
}

function isLike({ about }: Warning): (other: Warning) => boolean {
  return (other) => other.about === about;
}

/** The state with a warning's fix and those that it calls for, or why there is none. */
async function withFix(before: State, warning: Warning, judge: Judge): Promise<State | string> {
  const current = before.warnings.find(isLike(warning));
  if (!current || (current.isGuess && !warning.isGuess)) return { ...before, made: [...before.made, warning] };
  const { fix } = current;
  if (!fix) return 'a more urgent fix leaves no room for it';
  if (fix.edits.some(({ of }) => of === 'hand')) return 'you have to make it by hand';
  const edits = [...new Map([...before.edits, ...fix.edits].map((edit) => [keyOf(edit), edit])).values()];
  let state: State;
  try {
    state = { edits, made: [...before.made, { ...warning, fix }], warnings: await judge(edits) };
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  const known = before.warnings.filter(({ isGuess }) => !isGuess);
  for (const caused of state.warnings.filter((one) => !one.isGuess && !known.some(isLike(one)))) {
    if (state.made.some(isLike(caused))) return `with it, ${caused.text}`;
    const next = await withFix(state, caused, judge);
    if (typeof next === 'string') return `with it, ${caused.text}`;
    state = next;
  }
  return state;
}

function keyOf({ value: _value, ...setting }: Edit): string {
  return JSON.stringify({ ...setting, inLayout: undefined });
}
