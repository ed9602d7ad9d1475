import { z } from 'zod';
import { duration, durationFrom, EXPECTED_DURATION } from '../../core/duration.js';
import { parsed } from '../../core/parsed.js';
import { STEP_ID } from '../faults/target-schema.js';

const HOLD = `${EXPECTED_DURATION}; or until-failover, until-recovered`;

export const holdSchema = z
  .union([z.enum(['until-failover', 'until-recovered']), parsed(durationFrom, HOLD)], { error: HOLD })
  .describe(
    'A time; until-failover: until another node has the leader key and takes writes of the load; ' +
      'until-recovered: until one node is the leader, all others stream from it and it takes writes of the load.',
  );

/** How long a fault is held or a step waits: a duration, or until something is observed. */
export type Hold = z.infer<typeof holdSchema>;

/** The keys of every step that does something to the cluster. */
export const holdAndId = {
  hold: holdSchema.prefault('0ms'),
  id: z
    .string()
    .regex(STEP_ID, 'expected a lower-case word: cut-off')
    .optional()
    .describe('A name for `heal: <id>` and `target: { step: <id> }`.'),
};

const DAY_MS = 86_400_000;

export const timeoutSchema = duration('How long the step may take.').refine(
  ({ ms }) => ms > 0 && ms <= DAY_MS,
  'expected a time above 0, and of at most a day',
);

export const textSchema = z
  .string()
  .regex(/\S/, 'expected a string that is not empty')
  .refine((text) => !text.includes('\0'), 'expected a string without NUL');

export const patternSchema = textSchema
  .refine(isPattern, 'expected a regular expression')
  .describe('A regular expression, as JavaScript writes it.');

function isPattern(text: string): boolean {
  try {
    return new RegExp(text) instanceof RegExp;
  } catch {
    return false;
  }
}
