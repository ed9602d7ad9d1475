import { VERDICT_LABELS } from '../../report/format.js';
import { details, escape, table } from '../../report/document/markdown.js';
import type { ExploreResult, Failure } from '../result.js';
import { describeCoverage, describeRate, describeRuns, describeSubject, headlineOf } from './words.js';

export function renderMarkdown(result: ExploreResult): string {
  const { verdict, failures, hazards, unclear, search, error } = result;
  const section = (title: string, body: string): string => (body === '' ? '' : `### ${title}\n\n${body}`);
  const ofHazards = hazards.map(({ name, runs, text, example }) => [name, String(runs), escape(text), escape(example)]);
  const ofUnclear = unclear.map((one) => [one.verdict, one.runs.join(', '), escape(one.cause)]);
  const ofBugs = (result.knownBugs ?? []).map(({ text, remedy, runs }) => [escape(text), escape(remedy), String(runs)]);
  const ofStates = (search?.coverage ?? []).map(({ state, seen, possible }) => [state, `${seen} of ${possible}`]);
  const parts = [
    `## ${VERDICT_LABELS[verdict]}: ${headlineOf(result)}`,
    escape(describeSubject(result)),
    error === undefined ? '' : `It ended early: ${escape(error)}`,
    ...failures.map(ofFailure),
    section('Known hazards', table(['hazard', 'runs', 'what it is', 'first seen in'], ofHazards)),
    section('Known bugs of these releases', table(['bug', 'remedy', 'runs that prove it'], ofBugs)),
    section('Runs that could not tell', table(['verdict', 'runs', 'why'], ofUnclear)),
    search ? section('Coverage', `${describeCoverage(search)}.\n\n${table(['state', 'seen'], ofStates)}`) : '',
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

function ofFailure(failure: Failure, index: number): string {
  const { check, cause, runs, shrunk } = failure;
  const rows = runs.map(({ name, title, replication, isKept }) => [
    isKept ? `[${name}](runs/${name}/report.html)` : escape(name),
    replication,
    escape(title),
  ]);
  const smallest = shrunk && [
    `**${escape(shrunk.steps)}**: ${describeRate(shrunk)}.`,
    `[Scenario](${shrunk.scenario}) · [page for a bug report](${shrunk.page})`,
    `    ${shrunk.command}`,
  ];
  return [
    `### ${index + 1}. ${check}, in ${describeRuns(failure)}`,
    escape(cause),
    ...(failure.suspects ?? []).map((text) => `Possibly: ${escape(text)}`),
    ...(smallest ?? []),
    details('The runs', table(['run', 'replication', 'faults'], rows)),
  ].join('\n\n');
}
