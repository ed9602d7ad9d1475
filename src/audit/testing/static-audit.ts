import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { Audit } from '../audit.js';
import { readInput, type Input, type InputOptions, type Stack } from '../../deployment/input/input.js';
import { planAudit, type Plan } from '../plan/plan.js';
import { renderAuditJUnit } from '../report/junit.js';
import { auditPage } from '../report/page.js';
import { renderTerminal } from '../report/terminal.js';
import type { AuditResult } from '../result.js';
import type { AuditStore } from '../twin/store.js';
import { OBJECTIVES, writeWithUnit, type Variation } from '../../rules/testing/sample.js';
import { PROBLEMS } from '../../rules/registry.js';

/** `audit --static` of a variation of the sample, which stores nothing. */
export async function auditStatically(
  variation: Variation,
  options: InputOptions & Pick<Input, 'accepted'> = {},
  chosenFixes: string[] = [],
): Promise<AuditResult> {
  const directory = mkdtempSync(join(tmpdir(), 'audit-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { objectives = OBJECTIVES } = variation;
  const files = { ...writeWithUnit(directory, variation), ...options };
  const plan = await planAudit({ ...(await readInput(files)), accepted: options.accepted }, objectives);
  return (await writeStatically({ ...plan, chosenFixes }, files)).result;
}

/** As a user who wants every optional fix. */
export function chooseAllFixes(plan: Plan): Plan {
  return { ...plan, chosenFixes: PROBLEMS.map(({ name }) => name) };
}

export async function writeStatically(
  plan: Plan,
  files: InputOptions,
  patchPath = 'audit.patch',
): Promise<{ result: AuditResult; patch: string | null; runbookPatch: string | null }> {
  const request = { ...files, ...plan.standard.objectives, seed: 1, startedAt: '2026-01-01T00:00:00Z' };
  let patch: string | null = null;
  let runbookPatch: string | null = null;
  const write: AuditStore['write'] = (_result, _runs, alone, whole) => {
    [patch, runbookPatch] = [alone, whole];
    return Promise.resolve();
  };
  const result = await new Audit(plan, request, { patchPath, durationMs: 0, write } as unknown as AuditStore).write();
  return { result, patch, runbookPatch };
}

export function terminalOf(result: AuditResult, { width = 80, verbose = false } = {}): string {
  return renderTerminal(result, { width, verbose, color: false, report: 'report.html' });
}

/** Every form in which a person reads the result. */
export function formsOf(result: AuditResult): string[] {
  const page = auditPage(result);
  return [
    toHtml(page),
    toMarkdown(page),
    renderAuditJUnit(result, []),
    terminalOf(result),
    terminalOf(result, { verbose: true }),
  ];
}

/** Its nodes, hosts, accounts and closed port, and the keys of its stack file. */
const OF_TWIN = /\b(patroni|nobody|dcs|user)\d|replicator|rewinder|\d:9\b|etcd[A-Z]|dcsNodes|profile|undefined|NaN/;

export function expectUsersPage(result: AuditResult): void {
  const lines = formsOf(result).flatMap((form) => form.replace(/<style>.*?<\/style>/gs, '').split('\n'));
  expect(lines.filter((line) => OF_TWIN.test(line))).toEqual([]);
  expect(result.warnings.filter(({ fix, whyNoFix }) => !fix?.changes.length && !whyNoFix)).toEqual([]);
  expect(terminalOf(result).split('\n').length).toBeLessThanOrEqual(48);
}

/** Without the notes, the indentation and the numbers of unknown hosts. */
export function essenceOf({ changes: _changes, haproxy = '', ...stack }: Stack): unknown {
  const lines = haproxy.split('\n').map((line) => line.trim());
  return JSON.parse(JSON.stringify({ ...stack, lines }).replaceAll(/nobody\d+/g, 'nobody'));
}
