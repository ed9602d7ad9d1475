import { escapeReordering } from '../../core/reordering.js';
import type { VersionStamp } from '../../core/harness-version.js';
import type { RunResult } from '../explain/run-result.js';
import { tellingCheck } from '../checks/verdict.js';
import { formatWriteOutages } from './format.js';
import { dataProperties } from './data.js';
import type { ResultContext } from './result/context.js';
import { formatResult } from './result/result.js';
import { formatTestError } from './test-errors.js';
import type { Check } from '../checks/result.js';

/**
 * JUnit as GitHub and GitLab read it: a suite per scenario, a case per check. Inconclusive is `skipped` with its
 * reason. A run that could not be judged has a case named `run`, so that it is not overlooked. The message of the case
 * that decides is the run's result. `contexts` are in the order of `results`. `top` is a suite before the runs,
 * such as the objectives of an audit.
 */
export function renderJUnit(
  results: readonly RunResult[],
  contexts: readonly ResultContext[] = [],
  top?: { name: string; cases: readonly Case[]; stamp: VersionStamp },
): string {
  const suites = results.map((result, index) => {
    const context = contexts[index];
    const drawn = context ? draw(result, context) : drawnAlone.getOrInsertComputed(result, draw);
    return { result, drawn, cases: casesOf(result, drawn) };
  });
  const total = totals([top ?? [], suites].flat().flatMap(({ cases }) => cases));
  const time = seconds(results.reduce((sum, result) => sum + result.durationMs, 0));
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="patroni-chaos" ${total} time="${time}">`,
    ...(top
      ? [
          `  <testsuite name="${xml(top.name)}" ${totals(top.cases)} time="0.000">`,
          ...renderProperties(top.stamp),
          ...top.cases.flatMap((one) => testcase(one, { scenario: top.name }, '0.000')),
          '  </testsuite>',
        ]
      : []),
    ...suites.map(({ result, cases, drawn }) => suite(result, cases, drawn)),
    '</testsuites>',
    '',
  ].join('\n');
}

/** An audit writes its file again after each run. */
const drawnAlone = new WeakMap<RunResult, string>();

function draw(result: RunResult, context: ResultContext = {}): string {
  return formatResult(result, context, { width: 80, color: false }).trimEnd();
}

export interface Case {
  name: string;
  outcome: 'passed' | 'failure' | 'error' | 'skipped';
  message: string;
  body: string;
}

function casesOf(result: RunResult, drawn: string): Case[] {
  const { verdict, checks, interrupted } = result;
  const isJudged = (verdict === 'fail' || verdict === 'inconclusive') && !interrupted;
  const deciding = isJudged ? tellingCheck(verdict, checks) : undefined;
  const cases = checks.map((check) => {
    const one = caseOf(check, result);
    // A test's own assertion keeps the message that its author knows.
    return check === deciding && check.name !== 'assertions' ? { ...one, message: drawn } : one;
  });
  const why = result.cause ?? result.headline;
  if (result.interrupted && result.verdict === 'inconclusive') {
    // What a run found before it was interrupted proves nothing.
    const seen = cases.map((one) => (one.outcome === 'failure' ? { ...one, outcome: 'skipped' as const } : one));
    return [{ name: 'run', outcome: 'skipped', message: `${result.verdict}: ${why}`, body: '' }, ...seen];
  }
  if (result.verdict === 'error') cases.unshift({ name: 'run', outcome: 'error', message: why, body: result.headline });
  else if (result.crashes) cases.unshift({ name: 'run', outcome: 'error', message: result.headline, body: '' });
  else if (result.verdict === 'skipped') cases.unshift({ name: 'run', outcome: 'skipped', message: why, body: '' });
  else if (cases.length === 0) {
    cases.unshift({ name: 'run', outcome: 'skipped', message: `${result.verdict}: ${why}`, body: '' });
  }
  return cases;
}

function caseOf(check: Check, { title, testErrors = [] }: RunResult): Case {
  if (check.name === 'assertions') {
    const body = testErrors.map((error) => formatTestError(error).join('\n')).join('\n\n');
    return { name: title, outcome: 'failure', message: check.reason ?? '', body };
  }
  const values = `expected ${check.expected}, measured ${check.measured}`;
  if (check.verdict === 'pass') return { name: check.name, outcome: 'passed', message: '', body: '' };
  if (check.verdict === 'inconclusive') {
    return { name: check.name, outcome: 'skipped', message: `inconclusive: ${check.reason ?? values}`, body: values };
  }
  const evidence = check.evidence.length > 0 ? `\nevidence: events ${check.evidence.join(', ')} of history.ndjson` : '';
  return { name: check.name, outcome: 'failure', message: values, body: `${check.reason ?? values}${evidence}` };
}

function suite(result: RunResult, cases: readonly Case[], drawn: string): string {
  const time = seconds(result.durationMs);
  // Each check spans the whole run. Equal shares make the sum of all cases the run's duration.
  const share = seconds(result.durationMs / cases.length);
  const timestamp = result.startedAt.replace(/(\.\d+)?Z$/, '');
  return [
    `  <testsuite name="${xml(result.scenario)}" ${totals(cases)} time="${time}" timestamp="${xml(timestamp)}">`,
    ...renderProperties(result, properties(result)),
    ...cases.flatMap((one) => testcase(one, result, share)),
    `    <system-out>${xml(drawn)}</system-out>`,
    '  </testsuite>',
  ].join('\n');
}

/** The properties of a suite, and last its version; no element if there are none. */
export function renderProperties(
  { harnessVersion, recordedBy }: VersionStamp,
  own: readonly [string, string][] = [],
): string[] {
  const stamp = { harnessVersion, recordedBy: recordedBy?.map((version) => version ?? 'unknown').join(', ') };
  const lines = [...own, ...Object.entries(stamp)].flatMap(([name, value]) =>
    value === undefined ? [] : `      <property name="${xml(name)}" value="${xml(value)}"/>`,
  );
  return lines.length === 0 ? [] : ['    <properties>', ...lines, '    </properties>'];
}

/** `more` are the lines of further elements within it. */
export function testcase(
  one: Case,
  result: Pick<RunResult, 'scenario'>,
  time: string,
  more: readonly string[] = [],
): string[] {
  const start = `    <testcase name="${xml(one.name)}" classname="${xml(result.scenario)}" time="${time}"`;
  if (one.outcome === 'passed') return more.length === 0 ? [`${start}/>`] : [`${start}>`, ...more, '    </testcase>'];
  const message = `message="${xml(one.message)}"`;
  const inner =
    one.outcome === 'skipped'
      ? one.body === ''
        ? `<skipped ${message}/>`
        : `<skipped ${message}>${xml(one.body)}</skipped>`
      : `<${one.outcome} ${message} ` +
        `type="${one.outcome === 'failure' ? 'expectation' : 'run'}">${xml(one.body)}</${one.outcome}>`;
  return [`${start}>`, ...more, `      ${inner}`, '    </testcase>'];
}

function properties(result: RunResult): [string, string][] {
  return [
    ['verdict', result.verdict],
    ...(result.hazard ? [['hazard', result.hazard] as [string, string]] : []),
    ['seed', String(result.seed)],
    ['profile', result.profile],
    ['write-outages', formatWriteOutages(result)],
    ...dataProperties(result),
    ...Object.entries(result.versions).map(([name, version]): [string, string] => [`version.${name}`, version]),
    ...Object.entries(result.settings).map(([name, value]): [string, string] => [`setting.${name}`, value]),
  ];
}

export function totals(cases: readonly Case[]): string {
  const of = (outcome: Case['outcome']) => cases.filter((one) => one.outcome === outcome).length;
  return `tests="${cases.length}" failures="${of('failure')}" errors="${of('error')}" skipped="${of('skipped')}"`;
}

/** Seconds with a decimal point, as JUnit requires. */
function seconds(ms: number): string {
  return Number.isFinite(ms) ? (ms / 1000).toFixed(3) : '0.000';
}

// ANSI colours, and characters that XML 1.0 forbids even when escaped.
const FORBIDDEN = /\u001b\[[0-9;?]*[ -/]*[@-~]|[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g;
const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
  '\n': '&#10;',
  '\r': '&#13;',
  '\t': '&#9;',
};

function xml(text: string): string {
  return escapeReordering(text)
    .replace(FORBIDDEN, '')
    .replace(/\p{Surrogate}/gu, '\ufffd')
    .replace(/[&<>"'\n\r\t]/g, (character) => ENTITIES[character] ?? character);
}
