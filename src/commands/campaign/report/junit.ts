import { renderProperties, testcase, totals, type Case } from '../../../verdict/report/junit.js';
import type { CampaignResult } from '../campaign.js';
import { formatRoundOutages } from '../format-measures.js';
import { machineTimeOf } from '../hosts.js';

const OUTCOMES = {
  pass: 'passed',
  none: 'passed',
  fail: 'failure',
  regression: 'failure',
  inconclusive: 'skipped',
  skipped: 'skipped',
  error: 'error',
} as const;

/** A suite for each campaign. Its first case has the campaign's verdict; then come its comparisons and its rounds. */
export function renderCampaignJUnit(results: readonly CampaignResult[]): string {
  const suites = results.map((result) => ({ result, cases: listCases(result), ms: machineTimeOf(result.cells) }));
  const seconds = (ms: number): string => (ms / 1000).toFixed(3);
  const totalMs = suites.reduce((sum, { ms }) => sum + ms, 0);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="patroni-chaos" ${totals(suites.flatMap(({ cases }) => cases))} time="${seconds(totalMs)}">`,
    ...suites.flatMap(({ result, cases, ms }) => [
      `  <testsuite name="campaign" ${totals(cases)} time="${seconds(ms)}">`,
      ...renderProperties(result, [
        ['scenario', result.scenario],
        ['verdict', result.verdict],
        ['seed', String(result.seed)],
      ]),
      ...cases.flatMap((one) => testcase(one, result, seconds(ms / cases.length))),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n');
}

function listCases({ verdict, headline, details, comparison, cells }: CampaignResult): Case[] {
  const comparisons = (comparison?.cells ?? []).map(({ cell, outcome, sentence }) => ({
    name: `${cell} baseline`.trim(),
    outcome: OUTCOMES[outcome],
    message: sentence,
    body: '',
  }));
  const rounds = cells.flatMap(({ name, rounds: all }) =>
    all.map((round) => ({
      name: `${name} round ${round.round}`.trim(),
      outcome: OUTCOMES[round.verdict],
      message: round.cause ?? '',
      body: `write outage ${formatRoundOutages(round)}, seed ${round.seed}, report in ${round.directory}`,
    })),
  );
  return [
    { name: 'campaign', outcome: OUTCOMES[verdict], message: headline, body: details },
    ...comparisons,
    ...rounds,
  ];
}
