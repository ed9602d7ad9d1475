import type { Procedure } from './procedure.js';
import { PROCEDURES } from './registry.js';
import { capitalize } from '../../core/words.js';

/** How a text refers to a procedure: `{do:reinit}`, or `{Do:reinit}` at the start of a sentence. */
export const REFERENCE = /\{([Dd])o:([a-z-]+)\}/g;

/**
 * Replaces each reference by what `format` makes of the procedure's action, with what must precede it. A reference to
 * an unknown name stays as it is, since it may be a user's own text.
 */
export function replaceReferences(
  text: string,
  format: (action: string, name: string, procedure: Procedure) => string,
): string {
  return text.replaceAll(REFERENCE, (reference, initial: string, name: string) => {
    const procedure = PROCEDURES.get(name);
    if (!procedure) return reference;
    const action =
      procedure.first === undefined ? procedure.action : `first ${procedure.first}, and then ${procedure.action}`;
    return format(initial === 'D' ? capitalize(action) : action, name, procedure);
  });
}

/** Whether the text advises a procedure that can destroy data, or moves the leader. */
export function isDestructive(text: string): boolean {
  return [...text.matchAll(REFERENCE)].some(({ 2: name = '' }) => PROCEDURES.get(name)?.first !== undefined);
}

/** Writes out each procedure that the text refers to. What it needs and costs follows the first sentence that names it. */
export function expandProcedures(text: string): string {
  const explained = new Set<string>();
  const expandSentence = (sentence: string): string => {
    const notes: string[] = [];
    const expanded = replaceReferences(sentence, (action, name, { needs, costs }) => {
      if (!explained.has(name)) notes.push(...(needs === undefined ? [] : [needs]), costs);
      explained.add(name);
      return action;
    });
    return [expanded, ...notes].join(' ');
  };
  return text
    .split(/(?<=\.)(?=\s)/)
    .map(expandSentence)
    .join('');
}
