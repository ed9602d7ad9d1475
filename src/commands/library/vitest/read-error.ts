import { stripVTControlCharacters } from 'node:util';
import { shownPath } from '../../../core/shown-path.js';
import type { TestError } from '../../../history/test-failed.js';

/** A diff of thousands of rows would push the timeline off the page. The runner's own output has all of it. */
const MOST_LINES = 30;
const MOST_CHARACTERS = 3000;

/** What a test has thrown, with the diff that vitest has added. `testFile` is an absolute path. */
export function readError(thrown: unknown, testFile: string): TestError {
  const { message = thrown, stack, diff } = Object(thrown) as Record<string, unknown>;
  const line = /^:(\d+)/.exec(String(stack).split(testFile)[1] ?? '')?.[1];
  return {
    message: shorten(String(message)),
    ...(line !== undefined && { at: `${shownPath(testFile)}:${line}` }),
    ...(typeof diff === 'string' && { diff: shorten(diff) }),
  };
}

function shorten(coloured: string): string {
  const text = stripVTControlCharacters(coloured).trim();
  const start = text.split('\n').slice(0, MOST_LINES).join('\n').slice(0, MOST_CHARACTERS);
  return start === text ? text : `${start}\n…`;
}
