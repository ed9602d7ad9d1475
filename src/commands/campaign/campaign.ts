import { z } from 'zod';
import { clusterTableSchema } from '../../cluster/topology/cluster-table.js';
import { SUITES } from '../../core/packages.js';
import { packagesShape } from '../../cluster/topology/packages.js';
import { REPLICATION_MODES } from '../../cluster/topology/replication-modes.js';
import { HIT_ROLES } from '../../verdict/measure/events/hit-hosts.js';
import { PHASES, type PhaseName } from '../../verdict/model/phases.js';
import type { Delta } from './delta.js';
import type { Summary } from './stats/summary.js';
import type { HostComparison } from './hosts.js';
import type { RouteDistribution } from './route-analysis.js';
import type { ConfidenceInterval } from './stats/quantile.js';
import type { Shift } from './stats/shift.js';
import { adviceSchema } from '../../scenario/file/files-say.js';
import { configurationRecordSchema } from '../../scenario/file/configuration-record.js';
import { userOptionsSchema } from '../../scenario/file/user-options.js';

/**
 * The contract of campaign.json. Measurements are in the schemas, since a resumed campaign and a later comparison read
 * them back; derived results are in the interfaces below. Times in ms.
 */

const phaseSchema = z.looseObject({ measuredMs: z.number() });

const text = z.string().optional();
const unusedSchema = z.object({ of: z.string(), ms: z.number(), when: text, setting: text, at: text });

/** As `end` of an outage in run.json: the requests did not come back by themselves, so the outage is a lower bound. */
const outageEndSchema = z.string().optional();

const clientSchema = z.object({
  name: z.string(),
  state: z.string(),
  outageMs: z.number(),
  outageEnd: outageEndSchema,
  excessMs: z.number(),
  lost: z.int().nullable(),
  doubled: z.int().nullable(),
});

const routeSchema = z.object({
  /** Null: writes never came back. */
  writeOutageMs: z.number().nullable(),
  outageEnd: outageEndSchema,
  /** With `outageEnd`: for how long writes were seen to be down. */
  leastOutageMs: z.number().optional(),
  readOutageMs: z.number().nullable(),
  readOutageEnd: outageEndSchema,
  routingMs: z.number().nullable(),
  openMs: z.number().nullable(),
  addedMs: z.number().nullable(),
  newSessions: z.int().nullable(),
  misroutes: z.int(),
  staleReads: z.int(),
  stillHung: z.int(),
});

const versionsSchema = z.object({ patroni: z.string(), postgresql: z.string() }).catchall(z.string());

/** What a worker measured of its host before its first round of a campaign. */
export const hostFactsSchema = z.object({
  host: z.string(),
  /** As `uname -r` has it. */
  kernel: z.string(),
  /** The version of Docker. */
  engine: z.string(),
  /** Docker's storage driver. */
  storage: z.string(),
  cores: z.int(),
  memoryBytes: z.int(),
  /** Share of the cores' time that other guests of its hypervisor got; absent where the kernel does not say. */
  stealShare: z.number().optional(),
  /** By the quick benchmark. Absent in older campaigns. */
  speed: z.object({ forkMs: z.number(), scramMs: z.number() }).optional(),
  /** The write outages of its baseline rounds, which are in no distribution. */
  baselineMs: z.array(z.number()),
  /** How long these rounds took; absent in older campaigns. */
  baselineDurationMs: z.number().optional(),
});

const limitSchema = z.object({
  /** `name` is that of the check, unless the check has several limits, such as those of each client. */
  check: z.string(),
  name: z.string(),
  verdict: z.enum(['pass', 'fail', 'inconclusive']),
  expected: z.string(),
  measured: z.string(),
  /** A busy machine left it undecided, and the repeats met it. */
  isRefuted: z.boolean().optional(),
});

const hitHostSchema = z.object({
  nodes: z.array(z.object({ name: z.string(), program: z.string() })),
  spared: z.array(z.string()),
  isKilled: z.boolean(),
  roles: z.array(z.enum(HIT_ROLES)),
});

/** One run of a round. */
const attemptSchema = z.object({
  /** From 1, within the cell. */
  round: z.int(),
  seed: z.int(),
  /** Shift of the first fault as a share of the effective loop_wait; `loopOffsetMs` is the resulting time. */
  loopShare: z.number(),
  loopOffsetMs: z.number(),
  /** Time from the leader's last HA cycle, by its own log, to the fault; null where the log has no such line. */
  sinceLoopMs: z.number().nullable(),
  /** Number of the stack within the campaign, from 1. */
  stack: z.int(),
  /** Directory of the round's run.json and reports, relative to the campaign's. */
  directory: z.string(),
  /** The host that ran it, where workers did. */
  host: z.string().optional(),
  /** The same in all rounds of a host, so that it stays when campaigns are resumed or merged. */
  hostFacts: hostFactsSchema.optional(),
  /** Where workers ran the rounds: their hosts may have other builds of a program. */
  versions: versionsSchema.optional(),
  /** The release of patroni-chaos that ran it. Absent before 0.9.0. */
  harnessVersion: z.string().optional(),
  startedAt: z.string(),
  durationMs: z.number(),
  verdict: z.enum(['pass', 'fail', 'inconclusive', 'skipped', 'error']),
  /** Why the round did not pass. */
  cause: z.string().nullable(),
  /** Present if it ended before its fault. */
  endedEarly: z.enum(['no-cluster', 'no-route', 'before-fault']).optional(),
  /** As in run.json. Absent if the user's files have said nothing. */
  advice: adviceSchema.optional(),
  /** Why its first run was inconclusive, if the executor repeated it: a single job on the queue, or before 0.12.0. */
  repeatedAfter: z.string().optional(),
  /** Why the round's times do not count; null if they do. */
  leftOut: z.string().nullable(),
  /** As in run.json. */
  isMachineBusy: z.boolean().optional(),
  /** The machine's load changed what happened, or kept it from being measured. Such a run is replaced. */
  isDisturbed: z.boolean().optional(),
  /**
   * The checks that a busy machine left undecided. `miss`: what a check found that would otherwise have failed.
   * `excessMs`: by how much, if that is a time.
   */
  doubts: z
    .array(z.object({ check: z.string(), miss: z.string().optional(), excessMs: z.number().optional() }))
    .optional(),
  /** The limits at the top of its report. Absent in older campaigns. */
  limits: z.array(limitSchema).optional(),
  /** The upper limit on its write outage, if that is a time. */
  outageLimitMs: z.number().optional(),
  /** Its outage at the worst timing, if that is longer than the measured one. */
  worstOutageMs: z.number().optional(),
  /** What leads from the round's measurement to that, as in run.json. */
  unused: z.array(unusedSchema).optional(),
  /** What its writes would at worst have waited for without end. */
  endlessWait: z.string().optional(),
  /** How many failovers it had. Absent in older campaigns. */
  failovers: z.int().optional(),
  /** As in run.json. */
  loweredWritesPerSecond: z.int().positive().optional(),
  /** As in run.json. */
  hitHosts: z.array(hitHostSchema).optional(),
  leader: z.object({ before: z.string().nullable(), after: z.string().nullable() }),
  writeOutageMs: z.number().nullable(),
  outageEnd: outageEndSchema,
  /** All of them, as in run.json; `writeOutageMs` is the main one. Absent in older campaigns. */
  writeOutages: z.object({ count: z.int(), longestMs: z.number(), totalMs: z.number() }).nullable().optional(),
  writeOutagePredicted: z.object({ minMs: z.number(), maxMs: z.number() }).nullable(),
  /** As in run.json. */
  harmlessCut: z
    .object({ longestMs: z.number().nullable(), demotedByMs: z.number().nullable(), predictedMs: z.number() })
    .optional(),
  phases: z.partialRecord(z.enum(PHASES), phaseSchema),
  /** Patroni's, as found in force. Absent in older campaigns. */
  timers: z.object({ ttlMs: z.number(), loopWaitMs: z.number(), retryTimeoutMs: z.number() }).optional(),
  lostWrites: z.int(),
  /** Direct writes that are missing, as in run.json. */
  erasedWrites: z.object({ count: z.int(), ofSecondPrimary: z.int(), spanMs: z.number().optional() }).optional(),
  staleWrites: z.int(),
  /** What flatters its numbers, as in run.json. Absent in older campaigns. */
  conditions: z.array(z.object({ name: z.string(), text: z.string() })).optional(),
  data: z
    .object({
      databaseBytes: z.number(),
      walBytesPerSecond: z.number().nullable(),
      walToReplayBytes: z.number().nullable(),
      work: z.array(z.object({ kind: z.string(), ms: z.number().nullable(), bytes: z.number().nullable() })),
      background: z.object({ rate: z.number().or(z.literal('max')), perSecond: z.number().nullable() }).optional(),
      amcheck: z
        .array(z.object({ damaged: z.array(z.object({ relation: z.string() })), unchecked: z.string().optional() }))
        .optional(),
    })
    .optional(),
  /** With several routes in one run: each of them, by name. */
  routes: z.record(z.string(), routeSchema).optional(),
  clients: z.array(clientSchema).optional(),
});

/** The run that counts. Its `verdict` and `cause` take its confirmations into account, unlike its run.json. */
export const roundSchema = attemptSchema.extend({
  /** Runs with the same seed that load has disturbed. They are in no statistics. */
  replaced: z.array(attemptSchema).optional(),
  /** Later runs with the same seed, which confirm or refute a miss or a regression. They are in no distribution. */
  confirmations: z.array(attemptSchema).optional(),
  /** It was undecided when its campaign was resumed, and is yet to be replaced. */
  isToReplace: z.boolean().optional(),
});

/** Open to any name: a baseline of an earlier version lacks settings that were added later. */
const storedSettingsSchema = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

/** The cluster of a configuration. */
const setupSchema = z.object({
  /** The user's name for the cluster that was copied. */
  scope: z.string().optional(),
  nodes: z.int(),
  dcs: z.object({ title: z.string(), members: z.int() }).optional(),
  /** That of the load's route. */
  router: z.string(),
  /** The user's files name no proxy, and the load went through one of ours. */
  isProxyAdded: z.boolean().optional(),
  /** The hosts and routes that were understood of the user's files, as `understood` in run.json. */
  understood: clusterTableSchema.optional(),
  /** From the user's files, as `changes` in run.json, without the routine ones. */
  differences: z.array(
    z.object({ at: z.string(), was: z.string(), why: z.string(), isAssumed: z.boolean(), isHarmless: z.boolean() }),
  ),
});

const cellSchema = z.object({
  /** `ttl=20 loop_wait=2`; empty without a matrix. */
  name: z.string(),
  /** The values of the matrix in this cell. */
  chosen: storedSettingsSchema,
  /** All settings of the cell's stack. */
  settings: storedSettingsSchema,
  /** Where the matrix chooses whole configurations: the scenario on this one, as YAML. */
  source: z.string().optional(),
  /** Absent in older campaigns. */
  setup: setupSchema.optional(),
  /** Absent in older campaigns. */
  configuration: configurationRecordSchema.optional(),
  rounds: z.array(roundSchema),
});

/** The request and the results of a campaign. */
export const campaignSchema = z.object({
  kind: z.literal('campaign'),
  schemaVersion: z.literal(1),
  /** Both as in `VersionStamp`. */
  harnessVersion: z.string().optional(),
  recordedBy: z.array(z.string().nullable()).optional(),
  scenario: z.string(),
  /** On a user's cluster: what is different in its state after the latest round. */
  differences: z.array(z.object({ kind: z.string(), text: z.string() })).optional(),
  title: z.string(),
  profile: z.string(),
  /** The mode that the scenario or the command line chose; absent where none did. */
  replication: z.enum(REPLICATION_MODES).optional(),
  /** Where the programs come from, as in run.json. */
  suite: z.enum(SUITES).optional(),
  suites: packagesShape.versions,
  origins: packagesShape.versions,
  patroniSource: z.string().optional(),
  /** The data and the background load, as options of a command. */
  dataOptions: z.string().optional(),
  /** The user's stack file, or the options for their compose project, if one of them decided the stack. */
  stackFile: z.string().optional(),
  projectOptions: z.string().optional(),
  userOptions: userOptionsSchema.optional(),
  /** The name of the compose project, if it is the user's. */
  topology: z.string(),
  /** The scenario's load and steps: campaigns are comparable only if these are equal. */
  load: z.record(z.string(), z.unknown()),
  steps: z.array(z.unknown()),
  /** Tells whether the commands and the SQL of the steps have changed (command-sums.ts). */
  commandSums: z.string().optional(),
  /** The lowered load of its baseline, with which its first round begins. */
  initialWritesPerSecond: z.int().positive().optional(),
  seed: z.int(),
  /** Cells alternate, and rounds spread evenly over the HA loop. Absent in older campaigns, whose phases are random. */
  schedule: z.literal('balanced').optional(),
  /** Its rounds find the roles in each place, where that is free. Absent in older campaigns. */
  variesPlacement: z.literal(true).optional(),
  /** Of a campaign in a series: the number of its scenarios, whose comparisons share the risk of a false claim. */
  among: z.int().optional(),
  /** Requested rounds per cell. */
  runs: z.int(),
  /** The values of each setting of the matrix, as text. The first value is the reference for the others. */
  matrix: z.record(z.string(), z.array(z.string())),
  /** The routes of every round, that of the load first; absent for the one of the topology. */
  routes: z.array(z.string()).optional(),
  /** What `--clients` said. */
  clientsOption: z.string().optional(),
  serviceOptions: z.string().optional(),
  /** Its services and drivers. Absent in older campaigns, and where it has none. */
  clientNames: z.array(z.string()).optional(),
  state: z.enum(['running', 'complete', 'interrupted']),
  /** The process that runs the campaign, in the format of the run label. */
  owner: z.string(),
  startedAt: z.string(),
  /** Those of most rounds. */
  versions: versionsSchema.nullable(),
  /** The machine that ran it, or collected the rounds of others. */
  host: z.string().optional(),
  /** Its cores. */
  cores: z.int(),
  cells: z.array(cellSchema),
});

export type HostFacts = z.infer<typeof hostFactsSchema>;
export type Attempt = z.infer<typeof attemptSchema>;
export type Round = z.infer<typeof roundSchema>;
export type RoundLimit = z.infer<typeof limitSchema>;
export type RoundRoute = z.infer<typeof routeSchema>;
export type Setup = z.infer<typeof setupSchema>;
export type Cell = z.infer<typeof cellSchema>;
export type Campaign = z.infer<typeof campaignSchema>;

/** The measures of a round. `downtime` is all its outages together, and the phases are those of the main one. */
export const MEASURES = ['harmlessCut', 'writeOutage', 'downtime', ...PHASES] as const;
export type Measure = Total | PhaseName;
/** What a comparison is decided by: `harmlessCut` where it was measured, `downtime` if a round had several outages. */
export type Total = 'writeOutage' | 'downtime' | 'harmlessCut';

export const STATISTICS = ['minMs', 'p50Ms', 'p95Ms', 'maxMs'] as const;
export type Statistic = (typeof STATISTICS)[number];

export interface Distribution {
  measure: Measure;
  /** Rounds that count and have this measure. */
  n: number;
  minMs: number;
  p50Ms: number;
  /** 95 %, from order statistics; an end is null for too few rounds. */
  p50Interval: ConfidenceInterval;
  p95Ms: number;
  p95Interval: ConfidenceInterval;
  maxMs: number;
  /** The statistics that an outage which did not end by itself can raise. Absent if there are none. */
  lowerBounds?: Statistic[];
  predicted: { minMs: number | null; maxMs: number | null } | null;
  /** Rounds outside the predicted range. */
  outside: number;
}

export interface Counts {
  asked: number;
  done: number;
  pass: number;
  fail: number;
  inconclusive: number;
  error: number;
  /** Rounds whose times are in the distributions. */
  counted: number;
  /** Rounds on a busy machine, whatever their verdict. */
  busy: number;
  /** Runs that load had disturbed, and that were run again. Like `confirmations`, they are in no other count. */
  replaced: number;
  /** Further runs that checked a miss or a regression of busy rounds. */
  confirmations: number;
  /** Failed rounds in which writes never came back. */
  neverBack: number;
  /** Rounds whose outage did not end by itself, for whatever reason. Absent if there are none. */
  unended?: number;
}

/** The effect of another value of a setting, averaged over the other settings of the matrix. */
export interface Effect {
  setting: string;
  from: string;
  to: string;
  measure: Total;
  /** Whether the interval of that measure's change excludes zero; null: there is no answer. */
  isDifferent: boolean | null;
  /** Why there is none. `unended`: an outage did not end by itself. */
  noAnswer?: 'too-few-rounds' | 'undecided-round' | 'unended';
  changes: Partial<Record<Measure, Shift>>;
  /** Of all rounds with either value. Their measure is the main outage, unless further ones are notable. */
  medians: { measure: Total; before: Summary | null; after: Summary | null };
  delta: Delta;
  sentence: string;
}

export type ComparisonOutcome = 'regression' | 'none' | 'inconclusive';

/** A service or a driver against the same one in the baseline. */
export interface ClientComparison {
  name: string;
  /** Of its outage, in the rounds in which it recovered. */
  baselineP50Ms: number | null;
  p50Ms: number | null;
  allowedMs: number;
  change: Shift | null;
  outageOutcome: ComparisonOutcome;
  /** The worst of its outage, its recovery and its lost writes. */
  outcome: ComparisonOutcome;
  /** `summary` is the clause that decided the outcome, and `sentence` has all of them. */
  summary: string;
  sentence: string;
}

export interface CellComparison {
  cell: string;
  baselineRounds: number;
  rounds: number;
  baselineP50Ms: number | null;
  p50Ms: number | null;
  /** As in a distribution. */
  lowerBounds?: ('baselineP50Ms' | 'p50Ms')[];
  measure: Total;
  /** Of `measure` alone. */
  outageOutcome: ComparisonOutcome;
  /** Of lost writes alone. `outcome` is the worst of all that is compared. */
  lossOutcome: ComparisonOutcome;
  /** The allowed increase of the measure. */
  allowedMs: number;
  changes: Partial<Record<Measure, Shift>>;
  outcome: ComparisonOutcome;
  /** Absent in older campaigns, like `medians` and `baselineCell`. */
  delta?: Delta;
  medians?: Effect['medians'];
  /** The baseline's rounds, as far as the chart needs them. */
  baselineCell?: Cell;
  /** Absent without services and drivers. */
  clients?: ClientComparison[];
  /** Busy rounds that have to be repeated before a regression counts. */
  roundsToConfirm?: number[];
  /** `summary` is the one sentence that explains the outcome. `sentence` has all findings, and the numbers. */
  sentence: string;
  summary: string;
}

export interface Comparison {
  /** Path of the baseline's file. */
  baseline: string;
  baselineStartedAt: string;
  maxRegression: string;
  outcome: ComparisonOutcome;
  /** Other differences that may explain the result: versions, the machine. */
  warnings: string[];
  cells: CellComparison[];
}

/** A campaign with its derived results. */
export interface CampaignResult extends Campaign {
  verdict: 'pass' | 'fail' | 'inconclusive' | 'error';
  /** The result in one sentence, and what else happened. */
  headline: string;
  details: string;
  counts: Counts;
  /** In the order of `cells`. */
  analysis: { cell: string; counts: Counts; distributions: Distribution[]; routes?: RouteDistribution[] }[];
  effects: Effect[];
  /** Where several hosts ran the rounds. */
  hosts: HostComparison[];
  comparison: Comparison | null;
  /** Why a later release has retracted its pass. Its verdict is then inconclusive. */
  retraction?: string;
  /** The error that ended it early. Scripts take a key `error` for the sign of a command without a result. */
  stoppedBy?: string;
  /** Why the file of --save-baseline was not written. */
  baselineNotSaved?: string;
}
