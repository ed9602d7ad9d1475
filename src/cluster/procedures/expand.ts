import type { Procedure } from './procedure.js';
import { PROCEDURES } from './registry.js';

/** How a text refers to a procedure: `{do:reinit}`, or `{Do:reinit}` at the start of a sentence. */
export const REFERENCE = /\{([Dd])o:([a-z-]+)\}/g;

/**
 * Replaces each reference by what `format` makes of the procedure's action. A reference to an unknown name stays as
 * it is, since it may be a user's own text.
 */
export function replaceReferences(
  text: string,
  format: (action: string, name: string, procedure: Procedure) => string,
): string {
  return text.replaceAll(REFERENCE, (reference, initial: string, name: string) => {
    const procedure = PROCEDURES.get(name);
    if (!procedure) return reference;
    const { action } = procedure;
    return format(initial === 'D' ? action.charAt(0).toUpperCase() + action.slice(1) : action, name, procedure);
  });
}

/** Writes out each procedure that the text refers to. What it needs and costs follows the first sentence that names it. */
export function expandProcedures(text: string): string {
  const explained = new Set<string>();
  const expandSentence = (sentence: string): string => {
    const notes: string[] = [];
    const expanded = replaceReferences(sentence, (action, name, { needs, costs }) => {
      if (!explained.has(name)) notes.push(needs, costs);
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
