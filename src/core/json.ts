import { EnvironmentError } from './errors.js';

/**
 * Parses what a program or a server has answered. The message of `JSON.parse` would quote the text, secrets included.
 * @param source Who has answered: "the REST API of db1".
 * @throws EnvironmentError `BAD_ANSWER`
 */
export function parseAnswer(text: string, source: string, reviver?: (key: string, value: unknown) => unknown): unknown {
  try {
    return JSON.parse(text, reviver);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new EnvironmentError(`expected JSON from ${source}, got ${text.length} characters that are not`, {
      code: 'BAD_ANSWER',
    });
  }
}

/** Parses a value that anyone may have written, such as a key of the DCS. Undefined if it is not JSON. */
export function parseIfJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
