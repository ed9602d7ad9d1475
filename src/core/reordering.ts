const REORDERING = /\p{Bidi_Control}/gu;

/**
 * Writes each character that reorders text, such as U+202E, as `\u202e`. Such a character can make a line read as
 * something that it is not. In a JSON text, the result still has the same value.
 */
export function escapeReordering(text: string): string {
  return text.replace(REORDERING, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
