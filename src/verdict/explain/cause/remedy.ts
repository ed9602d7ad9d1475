import { expandProcedures, isDestructive, replaceReferences } from '../../../cluster/procedures/expand.js';
import type { Procedure } from '../../../cluster/procedures/procedure.js';
import type { Edit } from '../../../cluster/source/edit.js';
import type { FixAdvice, Mistake } from '../../../scenario/file/files-say.js';
import type { Analysis } from '../../measure/analysis.js';
import { formatList } from '../../../core/words.js';
import { checkFix } from '../check-fix.js';

/** What to do about a cause, and where the manual has its preconditions and its cost. There is no default one. */
export interface Remedy<Evidence = never> {
  /** It refers to a procedure, such as `{do:reinit}`, for a step that is not the fix of a rule. */
  text: string;
  /** Whether the run shows, from its first step on, what this mends, in a state in which it could have helped. */
  when: (evidence: Evidence) => boolean;
  /** The settings that it asks for. */
  edits?: readonly Edit[];
  /** The setting whose value in force it takes for granted, as `--set` names it. */
  reliesOn?: string;
  /** Whether the cluster has the hosts or programs that it asks for. `instead` is the remedy then, if there is one. */
  isInPlace?: (analysis: Analysis) => boolean;
  instead?: string;
  /** It repairs nothing, so it follows the remedies that do. */
  isPrevention?: true;
  /** A rule of docs/reference/rules.md. */
  rule?: string;
  /** An anchor of docs/reference/findings.md. */
  hazard?: string;
  /** A built-in scenario that shows it. */
  scenario?: string;
}

/** Returns the remedies as far as the user's files need them. */
export function checkRemedies(remedies: readonly Remedy[], analysis: Analysis): Remedy[] {
  return remedies.flatMap((remedy) => {
    const { text, rule, edits = [], isInPlace, instead, when } = remedy;
    const draft = { rule, edits, isInPlace: isInPlace?.(analysis) };
    const { isNeeded, notes } = checkFix(draft, analysis.scenario.filesSay?.differences);
    if (isNeeded) return { ...remedy, text: [text, ...notes].join(' ') };
    const rest = [instead ?? [], notes].flat().join(' ');
    return rest === '' ? [] : { text: rest, when };
  });
}

/** A remedy that works around a value in force gives way to the line by which the user meant to change that value. */
export function blameIgnoredSetting(
  remedies: readonly Remedy[],
  { scenario }: Analysis,
): { mistake: Mistake; remedy: string; fixes: FixAdvice[] } | undefined {
  const { ignored = [] } = scenario.filesSay?.differences ?? {};
  const found = ignored.find(({ name }) => remedies.some(({ reliesOn }) => reliesOn === name));
  if (!found) return undefined;
  const { text, at, fix } = found;
  const remedy = [fix.changes, fix.checkFirst ?? [], fix.cost ?? []].flat().join(' ');
  return { mistake: { rule: 'ignored-settings', text, at }, remedy, fixes: [fix] };
}

export function formatRemedies(remedies: readonly Remedy[]): string {
  const sources = remedies.flatMap((remedy) => [
    ...listPages(remedy),
    ...(remedy.scenario === undefined ? [] : [`the scenario \`${remedy.scenario}\``]),
  ]);
  const advice = expandProcedures(listSentences(remedies).join(' '));
  return [advice, ...(sources.length > 0 ? [`See ${formatList(sources)}.`] : [])].join(' ');
}

/** Returns remedies in parts. A fix ends with the sentence that names a procedure, so each cost follows its own step. */
export function splitRemedies(remedies: readonly Remedy[]): FixAdvice[] {
  const preventions = splitSentences(remedies.filter(({ isPrevention }) => isPrevention));
  const repairs = splitSentences(remedies.filter(({ isPrevention }) => !isPrevention));
  return [...repairs, ...preventions.map((fix) => ({ ...fix, isPrevention: true as const }))];
}

function splitSentences(remedies: readonly Remedy[]): FixAdvice[] {
  const fixes: FixAdvice[] = [];
  const explained = new Set<Procedure>();
  let pending: string[] = [];
  for (const sentence of listSentences(remedies)) {
    const procedures: Procedure[] = [];
    pending.push(
      replaceReferences(sentence, (action, _name, procedure) => {
        if (!explained.has(procedure)) procedures.push(procedure);
        explained.add(procedure);
        return action;
      }),
    );
    if (procedures.length === 0) continue;
    const cost = procedures.map(({ costs }) => costs).join(' ');
    const checkFirst = procedures.flatMap(({ needs }) => needs ?? []);
    fixes.push({ changes: [pending.join(' ')], ...(checkFirst.length > 0 && { checkFirst }), cost });
    pending = [];
  }
  if (pending.length > 0) fixes.push({ changes: [pending.join(' ')] });
  const [manual] = remedies.flatMap(listPages);
  return fixes.map((fix, index) => (index === 0 && manual !== undefined ? { ...fix, manual } : fix));
}

/** Each remedy once: the repairs, of which those that can destroy data come last, and then the preventions. */
function listSentences(remedies: readonly Remedy[]): string[] {
  const rank = ({ text, isPrevention }: Remedy): number => (isPrevention ? 2 : Number(isDestructive(text)));
  const texts = remedies.toSorted((a, b) => rank(a) - rank(b)).map(({ text }) => text);
  return [...new Set(texts)].flatMap((text) => text.split(/(?<=\.)\s/));
}

function listPages({ rule, hazard }: Remedy): string[] {
  return [
    ...(rule === undefined ? [] : [`docs/reference/rules.md#${rule}`]),
    ...(hazard === undefined ? [] : [`docs/reference/findings.md#${hazard}`]),
  ];
}

/** When the run carried out an operation of patronictl, by a fault or by a command. A command's `node` is unknown. */
export function listTried({ injections, facts }: Analysis, operation: string): { t: number; node?: string }[] {
  const command = new RegExp(`\\bpatronictl\\b.* ${operation}\\b`);
  return [
    ...injections.filter((one) => one.operation === operation).map(({ beganMs, node }) => ({ t: beganMs, node })),
    ...facts.steps.filter(({ stage, label }) => stage === 'began' && command.test(label)).map(({ t }) => ({ t })),
  ];
}
