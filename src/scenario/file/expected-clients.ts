import { z } from 'zod';
import { COUNT, countSchema, lengthOr } from './limits.js';

const length = lengthOr(['any']);
const count = z.union([z.literal('any'), countSchema], { error: `${COUNT}; or any` });

/** `expect.clients` of a scenario. */
export const expectedClientsSchema = z
  .record(
    z.string(),
    z
      .strictObject({
        recovers: z
          .union([z.boolean(), z.literal('any')], { error: 'expected true, false or any' })
          .describe('Whether it writes steadily again within its `wait`; true by default.'),
        outage: length.describe('All time in which its requests failed or hung.'),
        excess: length.describe("The part of its outage in which the harness's own load could write."),
        longestHang: length.describe('Its longest request, with the wait for the pool.'),
        errors: count,
        inDoubt: count.describe('Writes that ended without telling whether they were committed.'),
        lost: count.describe(
          'Acknowledged writes that are missing; by default within the upper limit of `lostWrites`.',
        ),
        doubled: count.describe('Writes that are there more than once; 0 by default.'),
      })
      .partial(),
  )
  .describe(
    'Limits for the database drivers and applications that you add to the run as clients. Give a map from ' +
      "each client's name to its limits. The limits under the name `all` apply to every client for which you " +
      'give none.',
  );
