import { z } from 'zod';
import type { CommandResult } from '../../infra/docker/exec.js';
import { patternSchema, textSchema } from './fields.js';

const STATUSES = ['ok', 'error', 'timeout', 'any'] as const;
const OUTPUT = 'expected a string or a whole number; put anything else in quotes, as it is printed: "t", "1.0"';

const outputShape = {
  output: z
    .union([z.string(), z.int()], { error: OUTPUT })
    .optional()
    .describe('All of the standard output, without the white space around it.'),
  contains: textSchema.optional().describe('A text in the output or the messages.'),
  matches: patternSchema.optional(),
};

type Details = z.infer<z.ZodObject<typeof outputShape>> & {
  exitCode?: number | undefined;
  sqlstate?: string | undefined;
};

export type ExpectedOutcome = (typeof STATUSES)[number] | Details;

/** The `expect` of a command. `failure` has the key by which it names one. */
export function expectedOutcomeSchema<Shape extends z.ZodRawShape>(failure: Shape) {
  const shape = { ...outputShape, ...failure };
  const error = `expected ${STATUSES.join(', ')}, or a map with ${Object.keys(shape).join(', ')}`;
  return z.union([z.enum(STATUSES), z.strictObject(shape)], { error }).default('ok');
}

/** Whether a command ended as expected. Without `exitCode` or `sqlstate`, a map demands success. */
export function isAsExpected(expected: ExpectedOutcome, { exitCode, stdout, stderr }: CommandResult): boolean {
  const status = exitCode === 0 ? 'ok' : exitCode === null ? 'timeout' : 'error';
  if (typeof expected === 'string') return expected === 'any' || expected === status;
  const { output, contains, matches, sqlstate } = expected;
  // psql stops at the first error, so that is the last message. The word before its code may be translated.
  const lastState = [...stderr.matchAll(/^\S+: {2}([0-9A-Z]{5}): /gm)].at(-1)?.[1];
  return (
    (sqlstate === undefined ? exitCode === (expected.exitCode ?? 0) : status === 'error' && lastState === sqlstate) &&
    (output === undefined || stdout.trim() === String(output).trim()) &&
    (contains === undefined || stdout.includes(contains) || stderr.includes(contains)) &&
    (matches === undefined || new RegExp(matches, 'm').test(`${stdout.trimEnd()}\n${stderr}`.trim()))
  );
}

/** `ok`, or `exitCode 1 and contains "denied"`. */
export function describeExpected(expected: ExpectedOutcome): string {
  if (typeof expected === 'string') return expected;
  const parts = Object.entries(expected).map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return [...((expected.exitCode ?? expected.sqlstate) === undefined ? ['ok'] : []), ...parts].join(' and ');
}
