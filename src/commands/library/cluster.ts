/// <reference lib="esnext.disposable" preserve="true" />
import type { LostAnswer } from '../../history/lost-answer.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import type { RunOutcome } from './outcome.js';
import type { TestClusterOptions } from './options.js';
import type { SpelledDuration, SpelledFault, SpelledStep, SpelledTarget, WithRules } from './spelling.js';

/** A step, as written in a scenario. */
export type StepInput = NonNullable<ScenarioInput['steps']>[number];
/** A step that injects a fault. */
export type FaultInput = Extract<StepInput, { fault: string }>;

/** The keys of a scenario without its steps, and the options of a run. */
export interface ClusterOptions
  extends
    Omit<TestClusterOptions, 'clients' | 'stack'>,
    Partial<
      Omit<
        ScenarioInput,
        | 'stack'
        | 'steps'
        | 'rounds'
        | 'expect'
        | 'clients'
        | 'clientsOption'
        | 'serviceOption'
        | 'userOptions'
        | 'testFunctions'
      >
    > {
  /** A scenario's `stack`, or the path of a stack file such as the twin that `patroni-chaos import` writes. */
  stack?: string | ScenarioInput['stack'];
  /** Real drivers in the same run: a scenario's `clients`, or what `--clients` takes. */
  clients?: string | Exclude<ScenarioInput['clients'], string>;
  /** By default any leader and any outage pass, and only the loss that the replication mode allows. */
  expect?: Partial<ScenarioInput['expect']> | undefined;
}

/** URLs in libpq's form, with the password of the application's user, who owns the database. */
export interface ConnectionStrings {
  /** Leads to the leader, also after a failover. On the route `libpq` it lists the hosts, which `pg` cannot read. */
  readonly connectionString: string;
  readonly readOnlyConnectionString: string;
}

/** The parts of a connection string, under the names that most drivers take. */
export interface ConnectionOptions {
  /** Reading it or `port` throws on a route with several hosts, such as `libpq`. */
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

/** How an application reaches the cluster. `host` and `port` lead to the leader, also after a failover. */
export interface Connections extends ConnectionStrings, ConnectionOptions {
  readonly readOnly: ConnectionOptions;
}

export interface MeasureOptions {
  /** Its name in the reports and in `expect.clients`. Default: `app`. */
  name?: string | undefined;
  /** Calls a second, from 1 to 1000. Default: 10. */
  rate?: number | undefined;
  /** The route that it connects through, if that is one of `cluster.routes`. */
  route?: string | undefined;
  /** How long it may take to recover once the cluster has. Default: `60s`. */
  wait?: string | undefined;
  /** The function writes nothing, so it may go on succeeding while the database takes no writes. Default: false. */
  readOnly?: boolean | undefined;
}

/** A function that is being measured. */
export interface Measurement {
  /**
   * Does now what the end of the test would do: heals all faults, waits until the cluster and the function have
   * recovered, and ends the calls. After it, the test can count its rows and close its pool.
   */
  readonly stop: () => Promise<void>;
}

/**
 * A running cluster that is observed and under the harness's load. Steps run in the order of the calls. One that a
 * scenario could not have is refused with a UsageError `STEP_INVALID`, and the cluster stays usable.
 */
export interface TestCluster extends Connections, AsyncDisposable {
  /** The further routes of `stack.routes`, by name. */
  readonly routes: Readonly<Record<string, Connections>>;
  /** The superuser's URL for each Patroni node, by the name in your files. It bypasses all proxies. */
  readonly nodes: Readonly<Record<string, string>>;
  /** The run directory. It has the reports once the cluster is down. */
  readonly directory: string;
  /** The node that has the leader key now; null: none. */
  readonly leader: () => string | null;
  /**
   * Calls `code` at a steady rate until the test ends, as one more client of the run. A call that throws has failed,
   * and one that never settles hangs. `code` gets the number of the call. Resolves when it works.
   * @throws what the first call has thrown.
   */
  readonly measure: <Time extends string = string>(
    code: (call: number) => unknown,
    options?: WithRules<MeasureOptions, { wait: SpelledDuration<Time> }>,
  ) => Promise<Measurement>;
  /** Asks Patroni for a switchover, and resolves with the new leader as `waitForFailover` does. */
  readonly switchover: <Target extends string = string>(options?: {
    candidate?: SpelledTarget<Target> | undefined;
  }) => Promise<string>;
  /** Resolves with the nodes that the fault hit, when it has taken effect, or is armed, and its `hold` is over. */
  readonly inject: <Time extends string = string, Target extends string = string>(
    fault: SpelledFault<Time, Target>,
  ) => Promise<string[]>;
  /**
   * Runs `code` again and again. In attempt 1 its first commit succeeds without an answer, in attempt 2 its second, and
   * so on until none is left. `reset` runs before each attempt, undisturbed. Resolves with the commits that were hit.
   * @throws what `code` or `reset` has thrown; EnvironmentError `FAULT_FAILED` if `code` commits nothing.
   */
  readonly loseEachCommitAnswer: (
    code: (attempt: number) => unknown,
    options?: { reset?: () => unknown },
  ) => Promise<LostAnswer[]>;
  /**
   * Resolves with the new leader, when another node than at the last fault leads and takes writes, and the
   * proxies have dropped the old one.
   * @throws EnvironmentError `WAIT_TIMEOUT`
   */
  readonly waitForFailover: () => Promise<string>;
  /** Undoes the fault with this id, or all that are in force. */
  readonly heal: (id?: string) => Promise<void>;
  /** Resolves when one node takes writes and all others stream from it. @throws EnvironmentError `WAIT_TIMEOUT` */
  readonly waitForRecovery: () => Promise<void>;
  /** Runs any step of a scenario. @throws ChaosError `STEP_MISSED` if its outcome is not the expected one. */
  readonly step: <Time extends string = string, Target extends string = string>(
    step: SpelledStep<Time, Target>,
  ) => Promise<void>;
  /**
   * Heals, waits for the recovery, removes the cluster and judges the run. A violated expectation is a verdict.
   * `error` is what your test has thrown, if anything. It fails the run, and leads its page.
   * @throws UsageError `SCENARIO_INVALID` in place of a pass, if `expect` does not fit the steps that were taken.
   */
  readonly finish: (test?: { error?: unknown }) => Promise<RunOutcome>;
  /** Removes the cluster without waiting for its recovery, as `await using` does. Does nothing after `finish`. */
  readonly stop: () => Promise<void>;
}
