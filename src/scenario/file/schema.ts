import { z } from 'zod';
import { duration, durationOr } from '../../core/duration.js';
import { expandProcedures } from '../../cluster/procedures/expand.js';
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
import { bugSchema, PATRONI_RELEASE } from './bug.js';
import { clientsSchema } from '../clients/schema.js';
import { placementSchema } from './placement.js';
import { expectedClientsSchema } from './expected-clients.js';
import { userOptionsSchema } from './user-options.js';
import { expectSchema } from './expect-schema.js';
import { builtInShape } from './built-in-schema.js';
import { filesSaySchema } from './files-say.js';
import { acceptanceSchema } from './acceptance-schema.js';
import { SCOPE, toSafeNames } from '../../core/node-names.js';
import { sideOfChangeSchema } from './side-of-change.js';

/** The form of a scenario file. `scenarios/schema.json` is generated from it, for editors. */

/** The topology of a scenario that names none. */
export const DEFAULT_TOPOLOGY = 'haproxy';
export const DEFAULT_PROFILE = 'fast';

const plainSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9]+(-[a-z0-9]+)*$/, 'expected lower-case words joined by hyphens: leader-kill')
    .describe('Lower-case words joined by hyphens; also the name of the run directory.'),
  title: z.string().default('').describe('One line, in plain words; by default the name.'),
  act: z
    .string()
    .transform(expandProcedures)
    .optional()
    .describe('What on-call does when this happens, in one or two sentences.'),
  description: z.string().optional().describe('What a reader has to know: why this fault, what is to be learnt.'),
  reference: z
    .string()
    .optional()
    .describe('The source of what it expects: a document, or an issue such as patroni#1371.'),
  tags: z.array(z.string()).default([]),
  acceptance: acceptanceSchema.optional(),
  hazard: z
    .string()
    .optional()
    .describe(
      'A known gap that the scenario shows: what it means in production and which setting closes it. The report ' +
        'says so.',
    ),
  hazardFixedIn: z
    .array(z.string().regex(PATRONI_RELEASE, 'expected a release of Patroni, such as 4.1.1'))
    .optional()
    .describe(
      'The first release of Patroni without the hazard in each branch, oldest first: [4.0.8, 4.1.1]. The scenario is ' +
        'skipped on these and on later ones.',
    ),
  bug: bugSchema.optional(),
  stack: z
    .strictObject({
      topology: z.string().default(DEFAULT_TOPOLOGY).describe('A topology of compose/topologies/.'),
      ...packagesShape,
      profile: z.string().default(DEFAULT_PROFILE).describe('A profile of compose/profiles/.'),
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
      changes: changesSchema.optional(),
      project: projectSchema.optional(),
      file: z.string().optional().describe('The files that all this comes from (`--config`).'),
      places: z
        .record(z.string(), z.string())
        .optional()
        .meta({ readOnly: true })
        .describe('The lines of those files that a report can name.'),
      clusterName: z
        .string()
        .regex(SCOPE, 'expected letters, digits, _, . and -')
        .optional()
        .describe("Patroni's name for the cluster, as patronictl takes it. By default it is chaos."),
      nodeNames: z
        .record(z.string().regex(/^[a-z]+\d?$/), z.string().min(1))
        .overwrite(toSafeNames)
        .optional()
        .describe('The name of each Patroni member, by the key that its node has in the stack: patroni1: db1.'),
      routes: z
        .array(z.string(), { error: 'expected a list of routes: [haproxy, libpq]' })
        .min(1, 'expected at least one route')
        .optional()
        .describe('Routes of the topology. The load takes the first; each other one gets a small load beside it.'),
      firstLeader: z.string().optional().describe('The node that is the leader when the load begins: patroni2.'),
      clients: clientsSchema.optional(),
      fresh: z.boolean().default(false).describe('A stack that no other run has used, even where runs share stacks.'),
    })
    .transform((stack, context) => {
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
  writtenIn: z
    .string()
    .optional()
    .meta({ readOnly: true })
    .describe('The file with the commands, SQL and secrets that a stored copy lacks: written by the harness.'),
  originals: z
    .string()
    .optional()
    .meta({ readOnly: true })
    .describe('The id under which the state directory has those values: written by the harness.'),
  clientLimits: expectedClientsSchema
    .optional()
    .meta({ readOnly: true })
    .describe('What `expect.clients` of the file of `--clients` said. It holds in addition to `expect`.'),
  userOptions: userOptionsSchema
    .optional()
    .meta({ readOnly: true })
    .describe('What `--config`, `--set`, `--rto` and `--rpo` said. The two limits hold in addition to `expect`.'),
  sideOf: sideOfChangeSchema
    .optional()
    .meta({ readOnly: true })
    .describe('The change of which this run is one side: written by `run --against`.'),
  steady: durationOr('2500ms', 'Undisturbed load before the first fault.'),
  after: durationOr('1s', 'Undisturbed load after the cluster has recovered.'),
  failoverTimeout: duration('How long `until-failover` waits; 3min by default.').optional(),
  recoveryTimeout: duration('How long a run waits for a healthy cluster; 3min by default.').optional(),
  placement: placementSchema.optional(),
  steps: z.array(stepSchema).default([]),
  rounds: z
    .int({ error: 'expected a number of rounds: 3' })
    .min(1)
    .max(20, 'expected at most 20 rounds')
    .default(1)
    .describe('How often the steps are carried out; between two rounds everything is healed and the cluster recovers.'),
  expect: expectSchema,
  adaptiveLoad: z.boolean().optional().meta({
    description: 'Lower the rates of `load` before the first fault if the machine cannot sustain them.',
    ifAbsent: '`true`, unless a rate is set or a count in `expect` depends on it',
  }),
  hasCaller: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe('Set by `run --events`: that test does not tell the run how it ends.'),
  testExpects: z
    .array(z.string())
    .optional()
    .meta({ readOnly: true })
    .describe("It is an application's test, which gave these keys of `expect`: written by the library."),
  hasMemberNames: z
    .literal(true)
    .optional()
    .meta({ readOnly: true })
    .describe('Its steps have the names of `stack.nodeNames`, and its `stack` only the keys: written by the harness.'),
  testFunctions: z
    .array(z.string())
    .optional()
    .meta({ readOnly: true })
    .describe('The names of the functions that this test measured as clients: written by the library.'),
  ...builtInShape,
  filesSay: filesSaySchema,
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
