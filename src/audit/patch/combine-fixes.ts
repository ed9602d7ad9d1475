import { isDeepStrictEqual } from 'node:util';
import type { Edit } from '../../cluster/source/edit.js';
import type { Fix } from '../../deployment/fix.js';
import { UsageError } from '../../core/errors.js';
import type { Objectives, Warning } from '../../rules/rule.js';
import { warningsOf } from '../../rules/weigh/configuration.js';
import { editInput } from '../../deployment/input/edit-input.js';
import type { Input, Stack } from '../../deployment/input/input.js';

export interface CombinedFixes {
  /** Each setting once. */
  edits: Edit[];
  stack: Stack;
  /** With the fix as it was made after those before it. A fix that another one calls for is among them. */
  made: (Warning & { causedBy?: string })[];
  leftOut: { warning: Warning; why: string; isOption?: true }[];
  /** What the rules say with these edits. */
  warnings: Warning[];
}

type State = Pick<CombinedFixes, 'edits' | 'made' | 'warnings'>;

interface Judge {
  warningsWith: (edits: readonly Edit[]) => Promise<Warning[]>;
  /** Returns why a warning's fix may not be made, if there is a reason. */
  refuse: (warning: Warning) => string | undefined;
}

/** What keeps a fix out of a combination. By default nothing does. */
export interface Restrictions {
  refuse?: Judge['refuse'];
  /** Whether a warning, as the earlier fixes have left it, is worth a trade, be it its own fix or one that this calls for. */
  mayTrade?: (warning: Warning) => boolean;
  /** No fix may cause a warning, however mild. */
  addsNoWarning?: boolean;
}

/**
 * Makes the fixes one after the other, the most urgent first. The rules run again after each, so that a fix builds on
 * those before it. A fix is left out if it causes a warning that cannot be fixed too, unless that is
 * milder than going without the fix.
 */
export async function combineFixes(
  input: Input,
  objectives: Objectives,
  warnings: readonly Warning[],
  { refuse = () => undefined, mayTrade = () => true, addsNoWarning = false }: Restrictions = {},
): Promise<CombinedFixes> {
  const judge: Judge = { warningsWith: (edits) => warningsOf(input, objectives, edits), refuse };
  const first = await judge.warningsWith([]);
  let state: State = { edits: [], made: [], warnings: first };
  const leftOut: CombinedFixes['leftOut'] = [];
  const make = async (all: readonly Warning[]): Promise<void> => {
    for (const warning of all) {
      if (!warning.fix || state.made.some(isLike(warning))) continue;
      const asOption = `it is an option with a price, which no missed objective needs; \`audit --with-fix ${warning.about}\` adds it`;
      const refuseTrade: Judge['refuse'] = (one) => refuse(one) ?? (one.fix?.isTrade ? asOption : undefined);
      const current = state.warnings.find(isLike(warning)) ?? warning;
      const next = await withFix(state, warning, mayTrade(current) ? judge : { ...judge, refuse: refuseTrade });
      const [added] = addsNoWarning && typeof next !== 'string' ? listAdded(first, next.warnings) : [];
      if (typeof next === 'string') leftOut.push({ warning, why: next, ...(next === asOption && { isOption: true }) });
      else if (added) leftOut.push({ warning, why: `it leads to the warning \`${added.about}\`` });
      else state = next;
    }
  };
  await make(warnings);
  await make(state.warnings.filter((one) => one.isRefinement && !first.some(isLike(one))));
  const { edits } = state;
  const made = state.made.map((warning) => withFinalEdits(warning, edits));
  const { stack } = await editInput(input, edits);
  return { ...state, stack, made, leftOut: leftOut.filter(({ warning }) => !made.some(isLike(warning))) };
}

/** Returns the warnings that only `after` has. Guesses count on neither side. */
export function listAdded(before: readonly Warning[], after: readonly Warning[]): Warning[] {
  return after.filter((one) => !one.isGuess && !before.some((old) => isLike(one)(old) && !old.isGuess));
}

function isLike({ about }: Warning): (other: Warning) => boolean {
  return (other) => other.about === about;
}

/** The state with a warning's fix and those that it calls for, or why there is none. */
async function withFix(before: State, warning: Warning, judge: Judge): Promise<State | string> {
  const current = before.warnings.find(isLike(warning));
  if (!current || (current.isGuess && !warning.isGuess)) {
    // An earlier fix has removed it. Another value of the same setting is not this warning's fix.
    const isMade = (own: Edit): boolean =>
      before.edits.some((edit) => keyOf(edit) === keyOf(own) && isDeepStrictEqual(edit.value, own.value));
    const own = warning.fix?.edits.every(isMade) ? warning.fix : undefined;
    return { ...before, made: withMade(before.made, warning, own) };
  }
  const { fix } = current;
  if (!fix) return 'it conflicts with a more urgent fix';
  if (fix.edits.some(({ of }) => of === 'hand')) return 'you have to make it by hand';
  const refusal = judge.refuse(current);
  if (refusal !== undefined) return refusal;
  const edits = [...new Map([...before.edits, ...fix.edits].map((edit) => [keyOf(edit), edit])).values()].toSorted(
    (a, b) => rankOf(a) - rankOf(b),
  );
  let state: State;
  try {
    const warnings = await judge.warningsWith(edits);
    state = { edits, made: withMade(before.made, warning, withLongerOutage(fix, before.warnings, warnings)), warnings };
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  // One mistake can hide another of the same rule.
  const left = state.warnings.find((one) => isLike(warning)(one) && !one.isGuess);
  if (left?.fix?.edits.some((edit) => !edits.some((made) => keyOf(made) === keyOf(edit)))) {
    const next = await withFix(state, left, judge);
    if (typeof next !== 'string') state = next;
  }
  // A refinement is not worth a longer outage than one that is too long already.
  const isAsBad = (old: Warning, one: Warning): boolean =>
    Boolean(old.rulesOut ?? !one.rulesOut) && !(warning.isRefinement && (one.outageMs ?? 0) > (old.outageMs ?? 0));
  // A line that Patroni ignores does no harm, even once it contradicts the new value.
  const isKnown = (one: Warning): boolean =>
    one.about === 'ignored-settings' ||
    before.warnings.some((old) => isLike(one)(old) && !old.isGuess && isAsBad(old, one));
  for (const caused of state.warnings.filter((one) => !one.isGuess && !one.isRefinement && !isKnown(one))) {
    if (before.made.some(isLike(caused))) return describeCaused(caused);
    const next = await withFix(state, caused, judge);
    if (typeof next === 'string') {
      if (!caused.isMilderThanWithout) return describeCaused(caused);
      state = { ...state, made: state.made.map((one) => (isLike(warning)(one) ? withNote(one, caused) : one)) };
      continue;
    }
    const stays = next.warnings.find((one) => isLike(caused)(one) && !one.isGuess);
    if (stays) return describeCaused(stays);
    state = {
      ...next,
      made: next.made.map((one) =>
        isLike(caused)(one) && !state.made.some(isLike(one)) ? { ...one, causedBy: warning.about } : one,
      ),
    };
  }
  return state;
}

function withNote<W extends Warning>(warning: W, { text }: Warning): W {
  const { fix } = warning;
  return { ...warning, fix: fix && { ...fix, cost: `${fix.cost} It does not help in every case: ${text}.` } };
}

function describeCaused({ about, text }: Warning): string {
  return `it would cause the warning \`${about}\` (${text})`;
}

/** A failover that a fix makes longer is a cost of that fix, and no fault of the user's files. */
function withLongerOutage(fix: Fix, before: readonly Warning[], after: readonly Warning[]): Fix {
  const [was = 0, now = 0] = [before, after].map((all) =>
    Math.ceil(Math.max(0, ...all.map(({ outageMs = 0 }) => outageMs)) / 1000),
  );
  if (now <= was || !Number.isFinite(now)) return fix;
  return {
    ...fix,
    cost: `${fix.cost} By itself, it makes the worst outage an estimated ${now - was} s longer: ${now} s without writes.`,
  };
}

function keyOf({ value: _value, ...setting }: Edit): string {
  return JSON.stringify({ ...setting, inLayout: undefined, form: undefined, isRestated: undefined });
}

/** A new server is a copy of one in the user's file, so it has to be there before the options of all change. */
function rankOf(edit: Edit): number {
  return edit.of === 'proxy' && edit.option === 'server' ? 0 : 1;
}

function withMade(made: State['made'], warning: Warning, fix: Fix | undefined): State['made'] {
  const earlier = made.find(isLike(warning));
  if (!earlier?.fix || !fix) return [...made, { ...warning, fix }];
  const both: Fix = {
    edits: [...earlier.fix.edits, ...fix.edits],
    preconditions: [...earlier.fix.preconditions, ...fix.preconditions],
    cost: [...new Set([earlier.fix.cost, fix.cost])].join(' '),
  };
  return made.with(made.indexOf(earlier), { ...earlier, fix: both });
}

/** A later fix may have changed a value again, and an earlier one may have made this one needless. */
function withFinalEdits<W extends Warning>(warning: W, all: readonly Edit[]): W {
  const { fix } = warning;
  const edits = all.flatMap((edit) => {
    const own = fix?.edits.findLast((one) => keyOf(one) === keyOf(edit));
    return own === undefined ? [] : 'isRestated' in own ? own : edit;
  });
  if (fix && edits.length > 0) return { ...warning, fix: { ...fix, edits } };
  return {
    ...warning,
    fix: undefined,
    whyNoFix: 'It needs none of its own: the other fixes of the runbook remove it.',
  };
}
