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
  within: durationOr('60s', 'The longest time from the heal until the node streams again.'),
  notBefore: duration(
    'The node must stay out for at least this long after the heal. Use this to demonstrate a hazard.',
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
const SAME_ROWS = 'all 0, if the test cluster has one';

const EXPECT = 'expected a map with at least leader and writeOutage: { leader: any, writeOutage: any }';

const expectSchema = z.strictObject(
  {
    leader: z.enum(['changes', 'stays', 'any']).describe('Whether another node is the leader at the end.'),
    winner: z.string().optional().describe('The node that must be the leader at the end, such as patroni3.'),
    writeOutage: lengthOr(['predicted', 'promised', 'none', 'any']).describe(
      'How long writes may be down, such as "< 30s". `predicted` means within the range that the settings predict ' +
        'for a fault on the leader. `promised` means no longer than the settings allow for the nodes that were hit. ' +
        '`none` means that no write may fail. `any` allows any length, but writes must come back.',
    ),
    failedWrites: countSchema
      .optional()
      .describe(
        'How many writes of the load may fail after the first fault. Set 0 if clients may wait, but must not see an ' +
          'error.',
      ),
    readOutage: lengthOr(['none', 'any'])
      .prefault('any')
      .describe(
        'How long reads on the read-only port may be down, such as "< 5s". `none` allows no read outage. ' +
          '`any` allows any length, but reads must come back.',
      ),
    staleReads: staleReadsSchema
      .optional()
      .describe(
        'A read is stale if it misses a write acknowledged over 1 s earlier. Give a count to limit such reads. A time, such as "< 5s", ' +
          'limits how far behind the worst read was.',
      ),
    lostWrites: z
      .union(
        [
          countSchema,
          z.strictObject({
            sync: countSchema.prefault(0),
            async: boundedSchema
              .prefault('bounded')
              .describe(
                '`bounded` allows what asynchronous replication may lose: maximum_lag_on_failover plus the WAL of the last ' +
                  'ttl seconds.',
              ),
          }),
        ],
        { error: `${COUNT}; or sync: and async: with one each, and bounded below async:` },
      )
      .prefault(0)
      .describe(
        'How many acknowledged writes may be missing at the end. Give one limit, or one for each replication mode.',
      ),
    staleWrites: countSchema
      .prefault(0)
      .describe(
        'How many writes a second primary may acknowledge: an old leader after a newer timeline has taken writes, or a ' +
          'replica that was promoted without the leader key. Any such stale write proves a split-brain.',
      ),
    routedStaleWrites: countSchema.optional().meta({
      description: 'How many stale writes the load may make while its route leads to two primaries.',
      ifAbsent: '`0`',
    }),
    misroutes: countSchema.prefault(0).describe('How many write sessions may be routed to a read-only node.'),
    readsOnPrimary: countSchema
      .prefault(0)
      .describe(
        "How many reads may reach the primary although the route's health check allows only replicas. Reads just " +
          'after a promotion do not count. An upper limit also ignores sessions that were already open then.',
      ),
    twoHolders: lengthOr(['any'])
      .prefault('< 1s')
      .describe(
        'How long two nodes may hold the same virtual IP, such as "< 1s". Write "> 5s" to demonstrate that hazard.',
      ),
    timeline: z
      // YAML reads an unquoted +1 as the number 1.
      .union([z.enum(TIMELINE), z.literal(1).transform(() => '+1' as const)], { error: `expected "+1", same or any` })
      .default('any')
      .describe(
        'The timeline at the end, compared with the timeline at the start. If you expect several failovers, write ' +
          '`any`.',
      ),
    subscriber: z
      .strictObject({
        missed: countSchema.prefault(0).describe('Rows that the final leader has and the subscriber lacks.'),
        doubled: countSchema.prefault(0).describe('Rows that the subscriber has more often than the final leader.'),
        ahead: countSchema.prefault(0).describe('Rows that the subscriber has and the cluster lost.'),
      })
      .optional()
      .meta({
        description: "How the logical subscriber's rows may differ from the leader's at the end.",
        ifAbsent: SAME_ROWS,
      }),
    archive: z
      .strictObject({
        missed: countSchema.prefault(0).describe('Rows that the final leader has and the restored server lacks.'),
        ahead: countSchema.prefault(0).describe('Rows that the restored server has and the cluster lost.'),
      })
      .optional()
      .meta({
        description: 'How a server that is restored from the WAL archive at the end may differ from the leader.',
        ifAbsent: SAME_ROWS,
      }),
    knownHazards: z.enum(['fail', 'pass']).optional().meta({
      description:
        'With `pass`, a check that fails only because of a known hazard counts as passed, and names the hazard.',
      ifAbsent: '`fail`',
    }),
    watchdogResets: countSchema.optional().describe('How many times the emulated watchdog must reset a node.'),
    clients: expectedClientsSchema.optional(),
    drill: expectedDrillSchema.optional(),
    readOnly: z
      .enum(['everywhere', 'replicas'])
      .optional()
      .describe(
        'With `everywhere`, every node must begin to refuse writes with SQLSTATE 25006, and keep refusing them ' +
          'until the first heal. With `replicas`, every replica must refuse writes before the first fault and at the ' +
          'end.',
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
        'How, and how soon, the old leader must stream again. `rejoin: rewind` is short for `rejoin: { means: ' +
          'rewind }`, and likewise for the other methods. With `never`, the node must stay out while the cluster ' +
          'recovers without it. With `any`, the node may come back or stay out.',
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
