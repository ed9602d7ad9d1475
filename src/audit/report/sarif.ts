import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { distinctBy } from '../../core/distinct-by.js';
import type { Severity } from '../../deployment/fix.js';
import { packageVersion } from '../../core/paths.js';
import { SEVERITY_TITLES } from '../../rules/rule.js';
import { sentence } from '../../core/words.js';
import { remedyRows, rowsOf } from './words.js';
import type { AuditResult, Finding, Remark } from '../result.js';

/** An audit as SARIF 2.1.0, which code hosts show on the lines of a pull request. */

type Level = 'error' | 'warning' | 'note';

/** A warning, or a finding. */
interface Problem {
  rule: string;
  title: string;
  level: Level;
  text: string;
  help: string;
  at: string | null | undefined;
  severity?: Severity;
  accepted?: string | undefined;
}

const LEVELS: Readonly<Record<Severity, Level>> = {
  'data-loss': 'error',
  'no-failover': 'error',
  outage: 'warning',
  advice: 'note',
};

/** GitHub cuts or refuses a longer description of a rule. */
const LONGEST_DESCRIPTION = 1024;

export function renderSarif(result: AuditResult): string {
  const problems = [...result.findings.map(ofFinding), ...result.warnings.map(ofRemark)];
  const rules = distinctBy(problems, ({ rule }) => rule);
  const seen = new Map<string, number>();
  const results = problems.map(({ rule, level, text, at, severity, accepted }) => {
    const { uri, line } = locationOf(at, result);
    // Neither the line nor the text is in it, so a warning stays the same when lines move or figures change.
    const key = JSON.stringify([rule, uri]);
    seen.set(key, (seen.get(key) ?? 0) + 1);
    return {
      ruleId: rule,
      ruleIndex: rules.findIndex((one) => one.rule === rule),
      // GitHub ignores suppressions, and fails a pull request for an error.
      level: accepted === undefined ? level : 'note',
      message: { text: escaped(text) },
      locations: [{ physicalLocation: { artifactLocation: { uri }, region: { startLine: line } } }],
      partialFingerprints: {
        'patroniChaos/v1': createHash('sha256')
          .update(`${key}${seen.get(key)}`)
          .digest('hex')
          .slice(0, 32),
      },
      suppressions: accepted === undefined ? [] : [{ kind: 'external', status: 'accepted', justification: accepted }],
      properties: { severity },
    };
  });
  const run = {
    tool: { driver: { name: 'patroni-chaos', semanticVersion: packageVersion(), rules: rules.map(ruleOf) } },
    invocations: [{ executionSuccessful: result.error === undefined && result.state !== 'incomplete' }],
    results,
  };
  const $schema = 'https://json.schemastore.org/sarif-2.1.0.json';
  return `${JSON.stringify({ $schema, version: '2.1.0', runs: [run] }, null, 2)}\n`;
}

function ofRemark(remark: Remark): Problem {
  const { rule, title, severity, accepted, at } = remark;
  return {
    ...{ rule, title, severity, accepted, at },
    level: remark.restsOn ? 'note' : LEVELS[severity],
    text: [sentence(remark.text), ...remedyRows(remark).map((row) => row.join(': '))].join('\n\n'),
    help: [
      `${title}. Severity: ${SEVERITY_TITLES[severity]}.`,
      'Read what a fix needs and costs before you make it; `runbook.md` beside the report has the steps.',
      `To live with the warning, add \`${rule}: your reason\` to audit-answers.yaml, or to the file of \`--accept-file\`.`,
      'The manual describes each rule in `docs/reference/rules.md`.',
    ].join(' '),
  };
}

function ofFinding(finding: Finding): Problem {
  const { harm, others, cause, at } = finding;
  const text = [sentence(`${harm.when}: ${harm.text}`), ...rowsOf(finding).map((row) => row.join(': '))].join('\n\n');
  if (cause) return { ...ofRemark(cause), text, at: cause.at ?? at };
  return {
    ...{ rule: `finding/${harm.kind}`, title: `A drill has a finding: ${harm.kind}`, text, at },
    level: [harm, ...others].some(({ misses }) => misses) ? 'error' : 'warning',
    help: 'No rule knows its cause. The report of the audit links to the run, which has the logs.',
  };
}

function ruleOf({ rule, title, level, help }: Problem): object {
  return {
    id: rule,
    name: rule.replaceAll(/(?:^|\W)(\w)/g, (_all, letter: string) => letter.toUpperCase()),
    shortDescription: { text: escaped(title) },
    fullDescription: { text: escaped(help).slice(0, LONGEST_DESCRIPTION) },
    help: { text: escaped(help) },
    defaultConfiguration: { level },
  };
}

/** GitHub refuses a result without a file. So one without a line gets the first of the audited files, if there is any. */
function locationOf(at: string | null | undefined, { files, subject }: AuditResult): { uri: string; line: number } {
  const [, path, line] = /^(.*):(\d+)$/s.exec(at ?? '') ?? [];
  if (path !== undefined && existsSync(path)) return { uri: uriOf(resolve(path)), line: Math.max(1, Number(line)) };
  const file = files?.taken.find((one) => statSync(one.path, { throwIfNoEntry: false })?.isFile());
  if (file) return { uri: uriOf(resolve(file.path)), line: 1 };
  return { uri: encodeURIComponent(path ?? subject), line: Math.max(1, Number(line ?? 1)) };
}

/** Relative to the repository, or else to the working directory. */
function uriOf(path: string): string {
  const roots = [repositoryOf(process.cwd()), repositoryOf(dirname(path)), process.cwd()];
  const below = roots
    .flatMap((root) => (root === undefined ? [] : relative(root, path)))
    .find((one) => one.split(sep)[0] !== '..' && !isAbsolute(one));
  return below?.split(sep).map(encodeURIComponent).join('/') ?? pathToFileURL(path).href;
}

function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}

/** In SARIF's messages, braces mark a placeholder (3.11.5), and brackets before a parenthesis a link (3.11.6). */
function escaped(text: string): string {
  return text.replaceAll(/[{}]/g, '$&$&').replaceAll(/\[([^[\]]*)\]\(/g, '\\[$1\\](');
}
