import { join } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import { packageVersion } from '../../core/paths.js';
import { readHistory } from '../../history/read.js';
import { judge } from '../../verdict/judge/judge.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { writeReports } from '../../run/output/reports.js';
import { writeScenario } from '../../run/output/write-scenario.js';
import { scenarioSchema, type ScenarioInput } from '../../scenario/file/schema.js';

export interface ReportRequest {
  /** The run directory with its history. */
  directory: string;
  scenario: ScenarioInput;
  /** The command line of the session, for the report. */
  command: string;
}

export type ReportAnswer = Pick<RunResult, 'verdict' | 'headline'>;

/**
 * Judges a failover and writes its reports. A thread of its own: the session goes on measuring meanwhile, and what
 * judge and reports take of the memory is free again afterwards.
 */
async function main(port: NonNullable<typeof parentPort>): Promise<void> {
  const { directory, scenario: input, command } = workerData as ReportRequest;
  const files = { file: (name: string) => join(directory, name) };
  const scenario = scenarioSchema.parse(input);
  const events = await readHistory(files.file('history.ndjson'));
  const result = judge(scenario, events, packageVersion());
  await writeScenario(files, scenario);
  await writeReports(files, result, events, command);
  const answer: ReportAnswer = { verdict: result.verdict, headline: result.headline };
  port.postMessage(answer);
}

if (parentPort) await main(parentPort);
