import { existsSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { storeRequest } from '../../commands/campaign/resume.js';
import { packageVersion } from '../../core/paths.js';
import { wallNow } from '../../core/clock.js';
import { UsageError, ChaosError } from '../../core/errors.js';
import { writeWhole } from '../../core/output.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { applyRetraction } from '../../verdict/report/retracted.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import type { FoundRun } from '../../verdict/report/run-index/run-index.js';
import { createCommandDirectory, makeRunDirectory, type RunDirectory } from '../../run/output/directory.js';
import type { Stack } from '../../deployment/input/input.js';
import { renderAuditJUnit } from '../report/junit.js';
import { auditPage } from '../report/page.js';
import { renderRunbook, renderScript } from '../report/runbook.js';
import type { AuditRequest, AuditCommand } from '../input/request.js';
import type { AuditResult } from '../result.js';
import { readHistory } from '../../history/read.js';
import { writeScenario } from '../../run/output/write-scenario.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { upgradeStack } from '../../scenario/file/upgrade.js';
import { parseResult } from '../../verdict/report/run-index/parse.js';
import { DRIFT_FILE, DRIFT_SCRIPT } from '../../run/rehearsal/script/drift-step.js';
import { RUNBOOK_PATCH, RUNBOOK_SCRIPT } from '../../run/rehearsal/script/site.js';
import { maskScenario } from '../../scenario/file/mask.js';
import type { Objectives } from '../../rules/rule.js';
import { upgradeRun } from '../../run/output/upgrade-run.js';
import { comparable, listFormerKeys, settingsIn, upgradeDrillNames } from './upgrade.js';

/** A run in the directory of an audit. */
export interface KeptRun {
  /** Its path, relative to that directory. */
  run: string;
  result: RunResult;
}

/** The directory of an audit: its page, its patch and its runs. */
export class AuditStore {
  readonly patchPath: string;

  private constructor(
    readonly path: string,
    private readonly command: AuditCommand,
    /** When it would have begun without the pauses before `--resume`. */
    private readonly sinceMs: number,
  ) {
    this.patchPath = join(path, `${command}.patch`);
  }

  /** Makes `OUT/<command>/<UTC time>-<seed>/`. @throws EnvironmentError RUN_DIRECTORY */
  static async create(out: string, request: AuditRequest, command: AuditCommand = 'audit'): Promise<AuditStore> {
    const path = createCommandDirectory(join(out, command), request);
    await storeRequest(path, request);
    return new AuditStore(path, command, Date.parse(request.startedAt));
  }

  /** `latest` may move on while this audit lasts. */
  static open(path: string, command: AuditCommand = 'audit'): AuditStore {
    const sinceMs = wallNow().getTime() - (storedResult(path, command)?.durationMs ?? 0);
    return new AuditStore(realpathSync(path), command, sinceMs);
  }

  get durationMs(): number {
    return wallNow().getTime() - this.sinceMs;
  }

  /** The record of a game day, as it was last written. */
  get storedRecord(): AuditResult['record'] {
    return storedResult(this.path, this.command)?.record;
  }

  /** Whether its runs are of another twin, which another release has made, or which lacked the user's layout or programs. */
  lacksPartsOf(stack: Stack): boolean {
    const path = join(this.path, 'stack.yaml');
    if (!existsSync(path)) return false;
    const text = readFileSync(path, 'utf8');
    const [stored, now] = [comparable(text), comparable(stringify(maskScenario({ stack }).stack))];
    if (!text.startsWith(formatHeader())) return !isDeepStrictEqual(stored, now);
    return ['layout', 'programs'].some((key) => key in now && !(key in stored));
  }

  /** @throws UsageError `AUDIT_CHANGED` if the runs that are there are of another twin. */
  async storeTwin(stack: Stack): Promise<void> {
    const [path, text] = [join(this.path, 'stack.yaml'), stringify(maskScenario({ stack }).stack, { lineWidth: 0 })];
    if (!existsSync(path)) return writeWhole(path, formatHeader() + text);
    // The way to a user's cluster may differ from one day to the next, but not its settings.
    const gist = stack.project ? settingsIn : comparable;
    if (isDeepStrictEqual(gist(readFileSync(path, 'utf8')), gist(text))) return;
    const hint = `Begin a new ${this.command}, without --resume.`;
    throw new UsageError(`the configuration has changed since this ${this.command} began`, {
      code: 'AUDIT_CHANGED',
      hint,
    });
  }

  /** Relative to the audit's directory. Each further run of a key has its number. */
  runOf(key: string, number = 1): string {
    return number === 1 ? `runs/${key}` : `runs/${key}--${number}`;
  }

  /** Makes a directory beside those of the key's earlier runs, which all stay. */
  createRun(key: string): RunDirectory {
    return makeRunDirectory(join(this.path, this.runOf(key, this.countRuns(key) + 1)));
  }

  /** All runs of a key, in order of time. */
  async keptRuns(key: string): Promise<KeptRun[]> {
    const kept: KeptRun[] = [];
    for (const name of [...listFormerKeys(key), key])
      for (let number = 1; number <= this.countRuns(name); number += 1) {
        const run = this.runOf(name, number);
        const result = await readRun(join(this.path, run), () => storedLimits(this.path));
        if (result) kept.push({ run, result: applyRetraction(result) });
      }
    return kept;
  }

  private countRuns(key: string): number {
    let count = 0;
    while (existsSync(join(this.path, this.runOf(key, count + 1)))) count += 1;
    return count;
  }

  async write(
    result: AuditResult,
    runs: readonly FoundRun[],
    patch: string | null,
    runbookPatch: string | null,
  ): Promise<void> {
    const page = auditPage(result, runs);
    const files = {
      [`${this.command}.json`]: `${JSON.stringify(result, null, 2)}\n`,
      'report.html': toHtml(page),
      'report.md': toMarkdown(page),
      'junit.xml': renderAuditJUnit(result, runs),
      'runbook.md': renderRunbook(result),
      [RUNBOOK_SCRIPT]: renderScript(result),
      [DRIFT_FILE]: result.runbook?.steps.some(({ commands }) => commands.length > 0) ? DRIFT_SCRIPT : null,
      [`${this.command}.patch`]: patch === null ? null : Buffer.from(patch, 'latin1'),
      [RUNBOOK_PATCH]: runbookPatch === null ? null : Buffer.from(runbookPatch, 'latin1'),
    };
    for (const [name, text] of Object.entries(files)) {
      if (text === null) rmSync(join(this.path, name), { force: true });
      else await writeWhole(join(this.path, name), text);
    }
  }
}

/** The twin or the user's cluster that the runs of a directory are of. It is stored before the first of them. */
export function storedStack(directory: string): Stack | undefined {
  const path = join(directory, 'stack.yaml');
  return existsSync(path) ? (upgradeStack(parse(readFileSync(path, 'utf8'))) as Stack) : undefined;
}

/** One that was killed may have none yet. */
export function storedResult(directory: string, command: AuditCommand): AuditResult | undefined {
  try {
    return JSON.parse(readFileSync(join(directory, `${command}.json`), 'utf8'), upgradeDrillNames) as AuditResult;
  } catch {
    return undefined;
  }
}

function storedLimits(directory: string): Objectives {
  const { request } = JSON.parse(readFileSync(join(directory, 'request.json'), 'utf8')) as { request: AuditRequest };
  return { rtoMs: request.rtoMs, rpoMs: request.rpoMs };
}

function formatHeader(): string {
  return `# Stored by patroni-chaos ${packageVersion()}\n`;
}

/**
 * The result of a stored run; undefined if it left nothing to judge. Two kinds are judged from their history first, and
 * get new reports: one that was killed, and one of a release whose drills were not held to the user's limits.
 */
async function readRun(directory: string, readLimits: () => Objectives): Promise<RunResult | undefined> {
  const file = (name: string): string => join(directory, name);
  const parsed = existsSync(file('run.json')) ? parseResult(readFileSync(file('run.json'), 'utf8')) : undefined;
  const stored = parsed && 'result' in parsed ? parsed.result : undefined;
  const lacksLimits = stored?.tags.includes('audit') && stored.harnessVersion === undefined;
  if (stored && !lacksLimits) return stored;
  if (!existsSync(file('history.ndjson')) || !existsSync(file('scenario.yaml'))) return undefined;
  // Loaded here, since `audit --static` has no run to judge.
  const { judge } = await import('../../verdict/judge/judge.js');
  const { writeReports } = await import('../../run/output/reports.js');
  try {
    const { scenario, source } = await loadScenarioFile(file('scenario.yaml'), { hasRun: true });
    const { events, ofResult } = upgradeRun(source, await readHistory(file('history.ndjson')));
    if (lacksLimits) scenario.userOptions = readLimits();
    const result = {
      ...judge(scenario, events, packageVersion()),
      ...ofResult,
      ...(stored && { seed: stored.seed, startedAt: stored.startedAt }),
    };
    if (lacksLimits) await writeScenario({ file }, scenario);
    await writeReports({ file }, result, events);
    return result;
  } catch (error) {
    // A kill can come before the first whole line of either file.
    if (error instanceof ChaosError && error.code !== 'REPORT_WRITE') return undefined;
    throw error;
  }
}
