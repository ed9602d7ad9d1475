import { z } from 'zod';
import type { Severity } from '../../cluster/deployment/fix.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import { refusal } from '../../core/yaml/source.js';
import { PROBLEMS } from '../../verdict/rules/registry.js';
import { bySeverity } from '../../verdict/rules/rule.js';
import type { Plan } from './plan.js';
import type { AuditResult } from './result.js';

/** The reason for which the user accepts a warning or an untested part, by its name. */
export type Acceptances = Readonly<Record<string, string>>;

export interface AcceptOptions {
  /** NAME=REASON */
  accept?: readonly string[] | undefined;
  acceptFile?: readonly string[] | undefined;
}

type Entry = [name: string, reason: string];

const code = 'ACCEPT';
const NAMES = PROBLEMS.flatMap(({ name, warn }) => (warn ? name : []));

/** The names of the twin's untested parts. A game day has no twin, and may share its file with an audit. */
type PartNames = readonly string[] | 'no-twin';

/** Of two reasons for one name, that of `--accept` or of the later file counts. @throws UsageError */
export async function readAcceptances(
  { accept = [], acceptFile = [] }: AcceptOptions,
  parts: PartNames = [],
): Promise<Acceptances> {
  const inFiles = await Promise.all(acceptFile.map((file) => inFile(file, parts)));
  const entries = [...inFiles.flat(), ...accept.map((text) => inOption(text, parts === 'no-twin' ? [] : parts))];
  return Object.fromEntries(entries.map(([name, reason]) => [name, reason.trim().replaceAll(/[\s\p{Cc}]+/gu, ' ')]));
}

function inOption(text: string, parts: PartNames): Entry {
  const [name = '', ...rest] = text.split('=');
  const entry: Entry = [name.trim(), rest.join('=')];
  const mistake = describeMistake(entry, parts);
  if (mistake === undefined) return entry;
  throw new UsageError(`--accept: ${mistake}`, {
    code,
    hint: "For example: --accept 'no-lag-limit=reports may be old'",
  });
}

async function inFile(file: string, parts: PartNames): Promise<Entry[]> {
  const text = await readUserText(file, 'a file of accepted warnings');
  // A file that has only comments left accepts nothing.
  const { value, source } = readYaml(text, z.record(z.string(), z.string().nullable()).nullish(), { file, code });
  const entries = Object.entries(value ?? {}).map(([name, reason]): Entry => [name, reason ?? '']);
  const problems = entries.flatMap((entry) => {
    const message = describeMistake(entry, parts);
    return message === undefined ? [] : { ...source.atKey([entry[0]]), message };
  });
  if (problems.length > 0) throw refusal(file, problems, code);
  return entries;
}

function describeMistake([name, reason]: Entry, parts: PartNames): string | undefined {
  const own = parts === 'no-twin' ? [] : [...new Set(parts)];
  const names = [...NAMES, ...own];
  const nearest = didYouMean(name, names);
  if (!names.includes(name) && (parts !== 'no-twin' || nearest)) {
    const orPart = own.length > 0 ? ` or of an untested part (${own.join(', ')})` : '';
    return `expected the name of a warning${orPart}, got ${name || 'none'}${nearest || ': docs/rules.md lists the warnings'}`;
  }
  return reason.trim() === '' ? `expected a reason for accepting ${name}, got none` : undefined;
}

/** Marks the warnings, and keeps all of them: what they rule out stays missed. */
export function withAcceptances(plan: Plan, accepted: Acceptances = {}): Plan {
  return { ...plan, warnings: plan.warnings.map((warning) => ({ ...warning, accepted: accepted[warning.about] })) };
}

/** The names of the warnings of that severity or worse that are certain and not accepted, also the causes of findings. */
export function unacceptedIn(
  { warnings, findings }: Pick<AuditResult, 'warnings' | 'findings'>,
  severity: Severity,
): string[] {
  const remarks = [...findings.flatMap(({ cause }) => cause ?? []), ...warnings];
  const grave = remarks.filter(
    (one) => one.accepted === undefined && !one.restsOn && bySeverity(one, { severity }) <= 0,
  );
  return [...new Set(grave.map(({ rule }) => rule))];
}

/** The accepted names that no warning, cause of a finding or untested part has. */
export function unmatchedIn(
  { warnings, findings, untestedParts = [] }: Pick<AuditResult, 'warnings' | 'findings' | 'untestedParts'>,
  accepted: Acceptances = {},
): string[] {
  const remarks = [...warnings, ...findings.map(({ cause }) => cause)];
  return Object.keys(accepted).filter(
    (name) => !remarks.some((one) => one?.rule === name) && !untestedParts.some((one) => one.name === name),
  );
}
