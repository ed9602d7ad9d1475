import { z } from 'zod';
import { isUpperLimit, parseComparison, parseCount, type Comparison } from '../../core/comparison.js';
import { duration, durationOr } from '../../core/duration.js';
import { parsed } from '../../core/parsed.js';
import { expectedClientsSchema } from './expected-clients.js';
import { boundedSchema, COUNT, countSchema, exactCount, lengthOr, parseLength } from './limits.js';

const MEANS = ['rewind', 'basebackup', 'restart'] as const;

const rejoinSchema = z.strictObject({
  means: z
    .union([z.enum([...MEANS, 'any']), z.array(z.enum(MEANS)).min(1)], {
      error: `expected ${MEANS.join(', ')}, any, or a list of them`,
    })
    .default('any')
    .describe('The rejoin method. `restart` means that neither pg_rewind nor a base backup was needed.'),
  within: durationOr(
    '60s',
    'The longest allowed time from the end of the fault (the heal) until the node streams again.',
  ),
  notBefore: duration(
    'The node must not rejoin earlier than this long after the heal. Use this key in a scenario that is ' +
      'meant to show a slow rejoin.',
  ).optional(),
});

const STALE_READS = 'expected none, any, a count (0, ">= 1") or a comparison with a length of time ("< 5s")';
const staleReadsSchema = z.union(
  [
    z.enum(['none', 'any']),
    exactCount(STALE_READS),
    parsed((text) => parseComparison(text, parseCount) ?? parseLength(text), STALE_READS),
  ],
  { error: STALE_READS },
);

function parseLossSpan(text: string): Comparison | null {
  const span = parseLength(text);
  return isUpperLimit(span) ? span : null;
}

const TIMELINE = ['+1', 'same', 'any'] as const;

/** `ifAbsent` tells the manual what holds without a key that has no default value. */
const describeSameRows = (part: string) => `0 for each count, if the test cluster has ${part}`;

const EXPECT = 'expected a map with at least leader and writeOutage: { leader: any, writeOutage: any }';

export const expectSchema = z.strictObject(
  {
    leader: z
      .enum(['changes', 'fails-over', 'stays', 'any'])
      .describe(
        'With `changes`, the run must end with a different leader than it began with. With `stays`, the leader ' +
          'must not change. `any` allows both. With `fails-over`, another node must take over before the first heal. ' +
          'If writes went on without that, the run is inconclusive.',
      ),
    winner: z.string().optional().describe('The node that must be the leader at the end, such as patroni3.'),
    writeOutage: lengthOr(['predicted', 'promised', 'none', 'any']).describe(
      'How long writes are allowed to be down, such as "< 30s". With `predicted`, the outage must lie in the ' +
        "range that patroni-chaos calculates from the cluster's settings for a fault on the leader. With " +
        '`promised`, the outage must not exceed an upper limit that depends on those settings and on which ' +
        'nodes the faults hit. With `none`, every write must succeed. `any` allows an outage of any length, ' +
        'but writes must work again in the end.',
    ),
    worstCase: z
      .boolean()
      .optional()
      .describe('`writeOutage` must also hold with the worst timing of the timers, as an RTO must.'),
    beforeHeal: z
      .enum(['recovered', 'up', 'any'])
      .optional()
      .describe(
        'With `recovered`, writes and reads must come back by themselves, before the heal. A stall that began ' +
          'in the second half of the fault without a promotion is excused, except with `up`. `any` allows an outage ' +
          'that only the heal ends. Without this key, such an outage meets only a limit that is longer than the fault.',
      ),
    hungSessions: lengthOr(['with-outage', 'any'])
      .optional()
      .describe(
        "How long sessions and drivers may hang: a time, or `with-outage` for 10 s more than the cluster's " +
          'outage. Unless it is `any`, connections without a timeout must be answered too.',
      ),
    excusedBugs: z
      .array(z.string())
      .optional()
      .meta({ readOnly: true })
      .describe("Known bugs that only a drill's twin has, and not the user's cluster."),
    failedWrites: countSchema
      .optional()
      .describe(
        'How many writes are allowed to fail after the first fault. Set 0 if it is acceptable that clients ' +
          'wait, but not that they get an error.',
      ),
    readOutage: lengthOr(['none', 'any'])
      .prefault('any')
      .describe(
        'How long reads on the read-only port are allowed to be down, such as "< 5s". `none` allows no read ' +
          'outage. `any` allows any length, but reads must come back.',
      ),
    staleReads: staleReadsSchema
      .optional()
      .describe(
        'A read is stale if it does not see a write that was acknowledged more than 1 s earlier. If you give a ' +
          'count, it applies to the number of stale reads. If you give a time, such as "< 5s", it limits how far ' +
          'the stalest read lagged behind the writes.',
      ),
    readersLeave: z
      .strictObject({
        lagLimitBytes: z
          .int()
          .nonnegative()
          .optional()
          .describe('The lag at which they should. A run with less WAL proves nothing.'),
      })
      .optional()
      .describe('Readers must leave a replica that stays behind, before the first heal.'),
    lostWrites: z
      .union(
        [
          exactCount(COUNT),
          parsed((text) => parseComparison(text, parseCount) ?? parseLossSpan(text), COUNT),
          z.strictObject({
            sync: countSchema.prefault(0).describe('The count that applies if the cluster runs in synchronous mode.'),
            async: boundedSchema
              .prefault('bounded')
              .describe(
                'The count that applies if the cluster replicates asynchronously. Instead of a count, `bounded` ' +
                  'limits the lost WAL to maximum_lag_on_failover plus the WAL that was written in the last ttl ' +
                  'seconds.',
              ),
          }),
        ],
        { error: `${COUNT}; or sync: and async: with one each, and bounded below async:` },
      )
      .prefault(0)
      .describe(
        'How many acknowledged writes are allowed to be missing at the end. If you leave `lostWrites` out, any ' +
          'lost write fails the run, even with asynchronous replication. Give one count, such as 0 or "< 10", a span of time, such as "<= 5s", or ' +
          'give a map with the keys `sync` and `async`. The defaults of `sync` and `async` apply only if you ' +
          'give such a map.',
      ),
    staleWrites: countSchema
      .prefault(0)
      .describe(
        'How many stale writes are allowed. A write is stale if a second primary acknowledged it, which proves ' +
          'a split-brain. A second primary is an old leader that accepts writes after a newer timeline has done ' +
          'so, or a replica that was promoted without the leader key. If a step promoted it, the direct probes count ' +
          'only if Patroni demotes it late, or if a route leads to it too.',
      ),
    routedStaleWrites: countSchema.optional().meta({
      description:
        "Like `staleWrites`, but only for the path that clients use, such as HAProxy's read-write port. A stale " +
        'write counts only if that path was sending writes to both primaries at the time.',
      ifAbsent: '`0`',
    }),
    misroutes: countSchema
      .prefault(0)
      .describe('How many sessions that were opened for writing are allowed to end up on a read-only node.'),
    readsOnPrimary: countSchema
      .prefault(0)
      .describe(
        'How many reads are allowed to reach the primary through a port whose health check accepts only ' +
          'replicas. Reads just after a promotion are not counted, because the proxy needs time to notice it. Nor ' +
          'are later reads on sessions that the proxy had opened before it noticed, unless you expect at least ' +
          'one read on the primary.',
      ),
    twoHolders: lengthOr(['any'])
      .prefault('< 1s')
      .describe(
        'How long two nodes are allowed to hold the same virtual IP at once, such as "< 1s". If your scenario ' +
          'is meant to show that two nodes hold the address, give a lower limit, such as "> 5s".',
      ),
    timeline: z
      // YAML reads an unquoted +1 as the number 1.
      .union([z.enum(TIMELINE), z.literal(1).transform(() => '+1' as const)], { error: `expected "+1", same or any` })
      .default('any')
      .describe(
        "How PostgreSQL's timeline must change during the run: `+1` for exactly one promotion, or `same` for " +
          'none. If you expect several failovers, write `any`.',
      ),
    subscriber: z
      .strictObject({
        missed: countSchema.prefault(0).describe('Rows that the final leader has and the subscriber lacks.'),
        doubled: countSchema
          .prefault(0)
          .describe('Rows of which the subscriber has more copies than the final leader.'),
        ahead: countSchema.prefault(0).describe('Rows that the subscriber has, but that the cluster has lost.'),
      })
      .optional()
      .meta({
        description:
          'By how many rows the logical replication subscriber is allowed to differ from the leader at the end.',
        ifAbsent: describeSameRows('a subscriber'),
      }),
    archive: z
      .strictObject({
        missed: countSchema.prefault(0).describe('Rows that the final leader has and the restored server lacks.'),
        ahead: countSchema.prefault(0).describe('Rows that the restored server has, but that the cluster has lost.'),
      })
      .optional()
      .meta({
        description:
          'At the end of a run, patroni-chaos restores a server from the WAL archive. This key says by how many ' +
          'rows that server is allowed to differ from the leader.',
        ifAbsent: describeSameRows('an archive'),
      }),
    knownHazards: z
      .enum(['fail', 'pass'])
      .optional()
      .meta({
        description:
          'A hazard is a known weakness, such as a split-brain without a watchdog. With `pass`, a check that ' +
          'would fail only because of such a hazard passes, and the report names the hazard. With `fail`, the ' +
          'check fails.',
        ifAbsent: '`fail`',
      }),
    watchdogResets: countSchema.optional().describe('How many times the emulated watchdog must reset a node.'),
    clients: expectedClientsSchema.optional(),
    readOnly: z
      .enum(['everywhere', 'replicas'])
      .optional()
      .describe(
        'With `everywhere`, every node must become read-only, so that it refuses writes with SQLSTATE 25006. ' +
          'Each node must then stay read-only until the first fault is healed. With `replicas`, no node may ' +
          'take a write at any time while another node holds the leader key.',
      ),
    bootstrap: z
      .literal('clean')
      .optional()
      .describe(
        "With `clean`, exactly one node must have created the cluster, and the DCS must have that cluster's " +
          '`initialize` key. Every other node must have taken one base backup, and must stream through its own slot.',
      ),
    rejoin: z
      .union(
        [
          rejoinSchema,
          z.enum(['never', 'eventually', 'any']),
          z.enum(MEANS).transform((means) => rejoinSchema.parse({ means })),
        ],
        {
          error: `expected never, eventually, any, ${MEANS.join(', ')}, or a map with means, within or notBefore`,
        },
      )
      .optional()
      .describe(
        'By which method, and how soon, the old leader must rejoin the cluster as a streaming replica. ' +
          '`rejoin: rewind` is short for `rejoin: { means: rewind }`, and likewise for the other methods. With ' +
          '`never`, the node must not rejoin, and the cluster must recover without it. With `any`, the run can ' +
          'pass whether or not the node rejoins. With `eventually` it must, but the run does not wait for a node ' +
          'that is stuck.',
      ),
  },
  { error: ({ code }) => (code === 'invalid_type' ? EXPECT : undefined) },
);
