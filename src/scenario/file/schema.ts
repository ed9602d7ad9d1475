import { z } from 'zod';
import { parseComparison, parseCount } from '../../core/comparison.js';
import { duration, durationOr } from '../../core/duration.js';
import { parsed } from '../../core/parsed.js';
import { MB, parseSize, sizeSchema } from '../../core/size.js';
import { operationSchema, variantSchema } from '../steps/operations.js';
import { stepSchema } from '../steps/registry.js';
import { passThroughShape, inOnePlace, writtenSettingsSchema } from '../../cluster/topology/pass-through-settings.js';
import { changesSchema } from '../../cluster/topology/changes.js';
import { withHaproxySettings } from '../../cluster/topology/custom-haproxy.js';
import { customPartsShape } from '../../cluster/topology/custom-parts.js';
import { withPgbouncerSettings } from '../../cluster/topology/programs/pgbouncer-settings.js';
import { packagesShape } from '../../cluster/topology/packages.js';
import { projectSchema } from '../../cluster/topology/project.js';
import { REPLICATION_MODES } from '../../cluster/topology/replication-modes.js';
import { bugSchema } from './bug.js';
import { clientsSchema } from '../clients/schema.js';
import { expectedClientsSchema } from './expected-clients.js';
import { expectedDrillSchema } from './expected-drill.js';
import { boundedSchema, COUNT, countSchema, exactCount, lengthOr, parseLength } from './limits.js';
import { placementSchema } from './placement.js';
import { userOptionsSchema } from './user-options.js';

/** The form of a scenario file. `scenarios/schema.json` is generated from it, for editors. */

/** The topology of a scenario that names none. */
export const DEFAULT_TOPOLOGY = 'haproxy';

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

const TIMELINE = ['+1', 'same', 'any'] as const;

/** `ifAbsent` tells the manual what holds without a key that has no default value. */
const describeSameRows = (part: string) => `0 for each count, if the test cluster has ${part}`;

const EXPECT = 'expected a map with at least leader and writeOutage: { leader: any, writeOutage: any }';

const expectSchema = z.strictObject(
  {
    leader: z
      .enum(['changes', 'stays', 'any'])
      .describe(
        'With `changes`, the run must end with a different leader than it began with. With `stays`, the leader ' +
          'must not change. `any` allows both.',
      ),
    winner: z.string().optional().describe('The node that must be the leader at the end, such as patroni3.'),
    writeOutage: lengthOr(['predicted', 'promised', 'none', 'any']).describe(
      'How long writes are allowed to be down, such as "< 30s". With `predicted`, the outage must lie in the ' +
        "range that patroni-chaos calculates from the cluster's settings for a fault on the leader. With " +
        '`promised`, the outage must not exceed an upper limit that depends on those settings and on which ' +
        'nodes the faults hit. With `none`, every write must succeed. `any` allows an outage of any length, ' +
        'but writes must work again in the end.',
    ),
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
    lostWrites: z
      .union(
        [
          countSchema,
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
          'lost write fails the run, even with asynchronous replication. Give one count, such as 0 or "< 10", or ' +
          'give a map with the keys `sync` and `async`. The defaults of `sync` and `async` apply only if you ' +
          'give such a map.',
      ),
    staleWrites: countSchema
      .prefault(0)
      .describe(
        'How many stale writes are allowed. A write is stale if a second primary acknowledged it, which proves ' +
          'a split-brain. A second primary is an old leader that accepts writes after a newer timeline has done ' +
          'so, or a replica that was promoted without the leader key.',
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
    drill: expectedDrillSchema.optional(),
    readOnly: z
      .enum(['everywhere', 'replicas'])
      .optional()
      .describe(
        'With `everywhere`, every node must become read-only, so that it refuses writes with SQLSTATE 25006. ' +
          'Each node must then stay read-only until the first fault is healed. With `replicas`, every replica ' +
          'must refuse writes before the first fault and at the end.',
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
        [rejoinSchema, z.enum(['never', 'any']), z.enum(MEANS).transform((means) => rejoinSchema.parse({ means }))],
        {
          error: `expected never, any, ${MEANS.join(', ')}, or a map with means, within or notBefore`,
        },
      )
      .optional()
      .describe(
        'By which method, and how soon, the old leader must rejoin the cluster as a streaming replica. ' +
          '`rejoin: rewind` is short for `rejoin: { means: rewind }`, and likewise for the other methods. With ' +
          '`never`, the node must not rejoin, and the cluster must recover without it. With `any`, the run can ' +
          'pass whether or not the node rejoins.',
      ),
  },
  { error: ({ code }) => (code === 'invalid_type' ? EXPECT : undefined) },
);

const plainSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9]+(-[a-z0-9]+)*$/, 'expected lower-case words joined by hyphens: leader-kill')
    .describe('Lower-case words joined by hyphens; also the name of the run directory.'),
  title: z.string().default('').describe('One line, in plain words; by default the name.'),
  act: z.string().optional().describe('What on-call does when this happens, in one or two sentences.'),
  description: z.string().optional().describe('What a reader has to know: why this fault, what is to be learnt.'),
  reference: z
    .string()
    .optional()
    .describe('The source of what it expects: a document, or an issue such as patroni#1371.'),
  tags: z.array(z.string()).default([]),
  hazard: z
    .string()
    .optional()
    .describe(
      'A known gap that the scenario shows: what it means in production and which setting closes it. The report ' +
        'says so.',
    ),
  bug: bugSchema.optional(),
  stack: z
    .strictObject({
      topology: z.string().default(DEFAULT_TOPOLOGY).describe('A topology of compose/topologies/.'),
      ...packagesShape,
      profile: z.string().default('fast').describe('A profile of compose/profiles/.'),
      replication: z
        .enum(REPLICATION_MODES)
        .optional()
        .describe(
          'Sets synchronous_mode, synchronous_mode_strict and synchronous_node_count. async: a commit waits for no ' +
            'standby; sync: for one; strict: even while there is none; two-standbys: for two; quorum: for any one.',
        ),
      settings: writtenSettingsSchema
        .prefault({})
        .describe('Settings that differ from the profile: ttl, loop_wait or loopWait, haproxyRwCheck …'),
      ...passThroughShape,
      ...customPartsShape,
      etcdQuota: sizeSchema(4 * MB, 64 * MB)
        .optional()
        .describe(
          "etcd's quota-backend-bytes, small enough to be filled in seconds. The fault etcd-quota implies 8MB.",
        ),
      changes: changesSchema.optional(),
      project: projectSchema.optional(),
      file: z.string().optional().describe('The files that all this comes from (`--config`).'),
      routes: z
        .array(z.string(), { error: 'expected a list of routes: [haproxy, libpq]' })
        .min(1, 'expected at least one route')
        .optional()
        .describe('Routes of the topology. The load takes the first; each other one gets a small load beside it.'),
      firstLeader: z.string().optional().describe('The node that is the leader when the load begins: patroni2.'),
      clients: clientsSchema.optional(),
      fresh: z.boolean().default(false).describe('A stack that no other run has used, even where runs share stacks.'),
    })
    .transform(({ etcdQuota, ...stack }, context) => {
      if (etcdQuota !== undefined) stack.etcdQuotaMegabytes = Math.round((parseSize(etcdQuota) ?? 0) / MB);
      const complain = (path: string[], message: string) => {
        context.addIssue({ code: 'custom', path, message });
      };
      return withPgbouncerSettings(withHaproxySettings(inOnePlace(stack, complain), complain));
    })
    .prefault({}),
  load: z
    .strictObject({
      writesPerSecond: z.int().min(1).max(2000).default(100),
      readsPerSecond: z.int().min(1).max(2000).default(50),
      writers: z.int().min(1).max(100).default(10).describe('Sessions on the read-write port.'),
      readers: z.int().min(1).max(100).default(5).describe('Sessions on the read-only port.'),
      connectTimeout: durationOr('2s', 'How long a session may wait for the server to answer it.'),
      statementTimeout: durationOr(
        '30s',
        'How long a session waits for the answer to a statement before it is given up and replaced.',
      ),
      backoff: z
        .strictObject({
          initial: durationOr('100ms', 'Before the first new attempt; doubled with each failure.'),
          max: durationOr('1s', 'The longest pause between two attempts.'),
        })
        .prefault({})
        .describe('How a session of the pool comes back: pauses between attempts, with a jitter of half of each.'),
    })
    .prefault({}),
  clients: clientsSchema.optional(),
  clientsOption: z
    .string()
    .optional()
    .meta({ readOnly: true })
    .describe('What `--clients` said, for the command that repeats the run.'),
  serviceOption: z
    .strictObject({ app: z.string().optional(), appUrl: z.string() })
    .optional()
    .meta({ readOnly: true })
    .describe('What `--app` and `--url` said, for the command that repeats the run.'),
  userOptions: userOptionsSchema
    .optional()
    .meta({ readOnly: true })
    .describe('What `--config`, `--set`, `--rto` and `--rpo` said. The two limits hold in addition to `expect`.'),
  steady: durationOr('2500ms', 'Undisturbed load before the first fault.'),
  after: durationOr('1s', 'Undisturbed load after the cluster has recovered.'),
  failoverTimeout: duration('How long `until-failover` waits; 3min by default.').optional(),
  recoveryTimeout: duration('How long a run waits for a healthy cluster; 3min by default.').optional(),
  placement: placementSchema.optional(),
  steps: z.array(stepSchema).default([]),
  rounds: z
    .int({ error: 'expected a number of rounds: 3' })
    .min(1)
    .max(20)
    .default(1)
    .describe('How often the steps are carried out; between two rounds everything is healed and the cluster recovers.'),
  expect: expectSchema,
  adaptiveLoad: z.boolean().optional().meta({
    description: 'Lower the rates of `load` before the first fault if the machine cannot sustain them.',
    ifAbsent: '`true`, unless a rate is set or a count in `expect` depends on it',
  }),
  testExpects: z
    .array(z.string())
    .optional()
    .meta({ readOnly: true })
    .describe("It is an application's test, which gave these keys of `expect`: written by the library."),
  isBuiltIn: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe(
      "Its expectations were written for our stack, and it runs on the user's cluster: written by the harness.",
    ),
  hasBuiltInLimit: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe("Its limit on `writeOutage` is that of the built-in scenario, not the user's: written by the harness."),
  adapted: z
    .array(z.strictObject({ what: z.string(), why: z.string() }))
    .optional()
    .meta({ readOnly: true })
    .describe("How it was fitted to the user's cluster: written by the harness, for `replay`."),
});

// By way of unknown, the JSON schema does not spell out a stack three times.
const sideSchema = z.unknown().pipe(plainSchema.shape.stack);

export const scenarioSchema = plainSchema.extend({
  change: z
    .strictObject({
      before: sideSchema,
      after: sideSchema,
      operations: z.array(operationSchema).min(1),
      variant: variantSchema.optional(),
    })
    .optional()
    .describe(
      'A runbook, as `audit` writes it. The stack starts as `before`. The operations run at the step `change`, or ' +
        'else before the load. `stack` is the one in force when the load begins.',
    ),
});

/** A scenario with all defaults filled in, as the runner takes it. */
export type Scenario = z.infer<typeof scenarioSchema>;
/** A scenario as users write it. */
export type ScenarioInput = z.input<typeof scenarioSchema>;
export type Adaptation = NonNullable<Scenario['adapted']>[number];
export type Step = Scenario['steps'][number];
export type { FaultStep } from '../steps/kinds/fault.js';
