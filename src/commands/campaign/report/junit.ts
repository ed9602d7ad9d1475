import { renderProperties, testcase, totals, type Case } from '../../../verdict/report/junit.js';
import type { CampaignResult, Round } from '../campaign.js';
import { formatRoundOutages } from '../format-measures.js';
import { machineTimeOf } from '../hosts.js';
import { listOtherAttempts } from '../load-delay.js';
import { measured } from '../measures.js';

const OUTCOMES = {
  pass: 'passed',
  none: 'passed',
  fail: 'failure',
  regression: 'failure',
  inconclusive: 'skipped',
  skipped: 'skipped',
  error: 'error',
} as const;

type Property = [name: string, value: string];

interface TimedCase extends Case {
  ms: number;
  properties: Property[];
}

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
      ...cases.flatMap((one) => {
        const properties = renderProperties({}, one.properties).map((line) => `  ${line}`);
        return testcase(one, result, seconds(one.ms), properties);
      }),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n');
}

function listCases({ verdict, headline, details, comparison, cells }: CampaignResult): TimedCase[] {
  const comparisons = (comparison?.cells ?? []).map(({ cell, outcome, sentence, lowerBounds, ...medians }) => ({
    name: `${cell} baseline`.trim(),
    outcome: OUTCOMES[outcome],
    message: sentence,
    body: '',
    ms: 0,
    properties: [
      ...listLength('baseline-median', medians.baselineP50Ms, lowerBounds?.includes('baselineP50Ms')),
      ...listLength('median', medians.p50Ms, lowerBounds?.includes('p50Ms')),
    ],
  }));
  const rounds = cells.flatMap(({ name, rounds: all }) =>
    all.map((round) => ({
      name: `${name} round ${round.round}`.trim(),
      outcome: OUTCOMES[round.verdict],
      message: round.cause ?? '',
      body: `write outage ${formatRoundOutages(round)}, seed ${round.seed}, report in ${round.directory}`,
      ms: [round, ...listOtherAttempts(round)].reduce((sum, { durationMs }) => sum + durationMs, 0),
      properties: listRoundProperties(round),
    })),
  );
  // A CI server adds up the times of the cases, so the campaign's own has only what no round has taken.
  const ms = Math.max(0, machineTimeOf(cells) - rounds.reduce((sum, round) => sum + round.ms, 0));
  return [
    { name: 'campaign', outcome: OUTCOMES[verdict], message: headline, body: details, ms, properties: [] },
    ...comparisons,
    ...rounds,
  ];
}

function listRoundProperties(round: Round): Property[] {
  const outage = measured(round, 'writeOutage');
  return [
    ['write-outages', formatRoundOutages(round)],
    ...listLength('write-outage', outage?.measuredMs, outage?.isLowerBound),
    ['seed', String(round.seed)],
  ];
}

/** A lower bound has a name of its own, so that no chart takes it for a length. */
function listLength(name: string, ms: number | null | undefined, isLowerBound = false): Property[] {
  return ms == null ? [] : [[`${name}${isLowerBound ? '-at-least' : ''}-ms`, String(Math.round(ms))]];
}
