/**
 * patroni-chaos as a library: run a scenario or your own code on a real Patroni cluster and look at the result.
 * For vitest see `patroni-chaos/vitest`.
 */
export { runScenario } from './commands/library/run-scenario.js';
export type { RunScenarioOptions } from './commands/library/options.js';
export { startCluster } from './commands/library/start-cluster.js';
export type {
  ClusterOptions,
  ConnectionOptions,
  Connections,
  ConnectionStrings,
  FaultInput,
  Measurement,
  MeasureOptions,
  StepInput,
  TestCluster,
} from './commands/library/cluster.js';
export { defineScenario } from './commands/library/define-scenario.js';
export { ChaosError, EnvironmentError, InterruptedError, UsageError } from './core/errors.js';
export type { RunOutcome } from './commands/library/outcome.js';
export type { Scenario, ScenarioInput } from './scenario/file/schema.js';
export type { RunResult } from './verdict/explain/run-result.js';
export type { Check, CheckVerdict, Verdict } from './verdict/checks/result.js';
export type {
  FaultSummary,
  Milestone,
  MilestoneName,
  PhaseTiming,
  Rejoin,
  Timings,
  WriteCounts,
} from './verdict/measure/results.js';
export type { PhaseName } from './verdict/model/phases.js';
export type { Interval } from './core/interval.js';
export type { LostAnswer } from './history/lost-answer.js';
export type * from './history/events.js';
