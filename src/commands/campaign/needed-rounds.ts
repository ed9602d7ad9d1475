import { median } from '../../core/median.js';
import { listBaselineCells } from './baseline.js';
import type { Campaign, Cell, Round } from './campaign.js';
import { listClientNames, viewClientOutages } from './client-comparison.js';
import { chooseTotal, measured, valuesOf } from './measures.js';
import { allowedMs, DEFAULT_MAX_REGRESSION, type MaxRegression } from './regression.js';
import { DEFAULT_RUNS } from './sample-size.js';
import { estimatePairNoise, type Point } from './stats/noise.js';
import { CONFIDENCE } from './stats/quantile.js';
import { invertTail, normalQuantile } from './stats/rank-sum.js';
import { studentTail } from './stats/student.js';
import { groupRounds } from './groups.js';

/** How often an unchanged cluster may miss its baseline if the noise is normal. Real noise has longer tails. */
const RISK = 0.004;
/** An interval from few pairs is wider than the normal one, by about as much as if there were this many fewer. */
const SPARE_ROUNDS = 3;
/** The spread of fewer rounds is so uncertain that the prediction would be several times too high. */
const LEAST_FOR_PREDICTION = 6;
const MOST_ROUNDS = 1000;
/**
 * One real switchover in ten took seconds longer than the rest, which a short baseline may not show. With a limit
 * below `tightMs`, it takes that many rounds to outvote those, or else a limit of `absorbedMs`.
 */
const OUTLIERS = { tightMs: 2000, rounds: 45, absorbedMs: 3000 };

/** What it takes for an unchanged cluster to pass a baseline. */
export interface Need {
  /** On each side, with room for as many uncounted rounds as the baseline has. */
  rounds: number;
  /** The --max-regression with which the rounds at hand would do, if they are at least DEFAULT_RUNS. */
  resolutionMs: number;
}

/** Predicts from a baseline's spread what a comparison with it needs; null if it has too few rounds to tell. */
export function predictNeed(campaign: Campaign, baseline: Campaign, max: MaxRegression): Need | null {
  const cells = listBaselineCells(campaign, baseline);
  // Every cell of every scenario has to pass.
  const risk = RISK / (cells.length * (campaign.among ?? 1));
  const plan = { risk, max, runs: campaign.runs, isPaired: campaign.schedule === baseline.schedule };
  const ofCluster = cells.map((cell) => predictForCell(cell, plan));
  if (!ofCluster.every((need) => need !== null)) return null;
  // The outage of a service or a driver may vary more than the cluster's.
  const ofClients = listClientNames(campaign).flatMap((name) =>
    cells.flatMap((cell) => predictForCell(viewClientOutages(cell, name), plan) ?? []),
  );
  const needs = [...ofCluster, ...ofClients];
  return {
    rounds: Math.max(...needs.map(({ rounds }) => rounds)),
    resolutionMs: Math.max(...needs.map(({ resolutionMs }) => resolutionMs)),
  };
}

interface Plan {
  risk: number;
  max: MaxRegression;
  runs: number;
  isPaired: boolean;
}

function predictForCell(cell: Cell, { risk, max, runs, isPaired }: Plan): Need | null {
  const points = listPoints(cell, isPaired);
  if (points.length < LEAST_FOR_PREDICTION) return null;
  const medianMs = median(points.map(({ y }) => y));
  const marginMs = predictMarginMs(points, medianMs, risk);
  const allowed = allowedMs(max, medianMs);
  const fearsOutliers = medianMs > 0 && allowed < OUTLIERS.tightMs && chooseTotal([cell]) !== 'harmlessCut';
  const leastPairs = fearsOutliers ? OUTLIERS.rounds : DEFAULT_RUNS;
  const pairs = marginMs === 0 ? 0 : (marginMs / allowed) ** 2 + SPARE_ROUNDS;
  const countedShare = points.length / cell.rounds.length;
  const pairsAtHand = Math.min(points.length, runs * countedShare);
  const resolutionMs = marginMs / Math.sqrt(Math.max(1, pairsAtHand - SPARE_ROUNDS));
  return {
    rounds: Math.ceil(Math.max(leastPairs, pairs) / countedShare),
    resolutionMs: Math.max(allowed, resolutionMs, fearsOutliers && pairsAtHand < leastPairs ? OUTLIERS.absorbedMs : 0),
  };
}

/** The compared figure of each round, by its point in the HA loop. Pairs cancel what that point and the placement explain. */
function listPoints(cell: Cell, isPaired: boolean): Point[] {
  const measure = chooseTotal([cell]);
  const { groups } = groupRounds(cell.rounds);
  const findMedianMs = (rounds: Round[]): number => median(valuesOf({ rounds }, measure));
  return cell.rounds.flatMap((round) => {
    const y = round.leftOut === null ? measured(round, measure)?.measuredMs : undefined;
    if (y === undefined) return [];
    if (!isPaired) return [{ x: 0, y }];
    const group = groups.find(({ rounds }) => rounds.includes(round));
    return [{ x: round.loopShare, y: group ? y - findMedianMs(group.rounds) + findMedianMs(cell.rounds) : y }];
  });
}

/** Without a change, the interval of n pairs ends below this margin / √n, except with that risk. */
function predictMarginMs(points: readonly Point[], medianMs: number, risk: number): number {
  const halfWidth = normalQuantile((1 - CONFIDENCE) / 2);
  // Student's quantile allows for the error of the estimated noise.
  const chance = invertTail((t) => studentTail(t, points.length - 2), risk);
  return (halfWidth + chance) * estimatePairNoise(points, allowedMs(DEFAULT_MAX_REGRESSION, medianMs));
}

/** Says how many rounds a comparison needs, and what to do if the campaign or its baseline has fewer. */
export function adviseRounds(
  campaign: Campaign,
  baseline: Campaign,
  max: MaxRegression,
): { isEnough: boolean; text: string } {
  const need = predictNeed(campaign, baseline, max);
  if (!need) {
    const text = `The baseline has too few rounds to show its spread. Save one with --runs ${DEFAULT_RUNS}.`;
    return { isEnough: false, text };
  }
  const { rounds, resolutionMs } = need;
  const atHand = Math.min(campaign.runs, baseline.runs);
  if (rounds <= atHand)
    return { isEnough: true, text: `A comparison with it needs ${rounds} rounds (--runs ${rounds}).` };
  const count = rounds > MOST_ROUNDS ? `more than ${MOST_ROUNDS}` : rounds;
  const action = rounds > baseline.runs ? 'Save the baseline and compare' : 'Compare';
  const limit = `${Math.ceil(resolutionMs / 100) / 10}s`;
  const fewer = Math.max(atHand, DEFAULT_RUNS);
  const sentences = [
    `A comparison needs ${count} rounds on each side, or an unchanged cluster may get exit code 2.`,
    rounds <= MOST_ROUNDS && `${action} with --runs ${rounds}.`,
    fewer < rounds && `For ${fewer} rounds on each side, give --max-regression ${limit} or more.`,
  ];
  return { isEnough: false, text: sentences.filter(Boolean).join(' ') };
}
