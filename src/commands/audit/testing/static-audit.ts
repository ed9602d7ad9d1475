import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { toHtml } from '../../../verdict/report/document/html.js';
import { toMarkdown } from '../../../verdict/report/document/markdown.js';
import { Audit } from '../audit.js';
import { readInput, type InputOptions } from '../input.js';
import { planAudit } from '../plan.js';
import { renderJUnit } from '../report/junit.js';
import { auditPage } from '../report/page.js';
import { renderTerminal } from '../report/terminal.js';
import type { AuditResult } from '../result.js';
import type { AuditStore } from '../store.js';
import { OBJECTIVES, writeCluster, type Variation } from './sample.js';

/** `audit --static` of a variation of the sample, which stores nothing. */
export async function auditStatically(variation: Variation, options: InputOptions = {}): Promise<AuditResult> {
  const directory = mkdtempSync(join(tmpdir(), 'audit-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { objectives = OBJECTIVES } = variation;
  const files = { ...writeCluster(directory, variation), ...options };
  const request = { ...files, ...objectives, seed: 1, startedAt: '2026-01-01T00:00:00Z' };
  const store = { patchPath: 'audit.patch', durationMs: 0, write: () => Promise.resolve() } as unknown as AuditStore;
  return new Audit(await planAudit(await readInput(files), objectives), request, store).write();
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
    renderJUnit(result),
    terminalOf(result),
    terminalOf(result, { verbose: true }),
  ];
}
