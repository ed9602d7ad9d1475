import Table from 'cli-table3';
import { compareWithBaseline } from '../../commands/campaign/baseline.js';
import type { Campaign, ComparisonOutcome, Round } from '../../commands/campaign/campaign.js';
import { predictNeed } from '../../commands/campaign/needed-rounds.js';
import { allowedMs, DEFAULT_MAX_REGRESSION, type MaxRegression } from '../../commands/campaign/regression.js';
import { DEFAULT_RUNS } from '../../commands/campaign/sample-size.js';
import { planRound } from '../../commands/campaign/schedule.js';
import { campaignByHand, cellByHand, roundByHand } from '../../commands/campaign/testing/example.js';
import { DEAD_LEADER_S, FAST_SWITCHOVER_S, SWITCHOVER_S } from '../../commands/campaign/testing/real-noise.js';
import { median } from '../../core/median.js';
import { seededRandom } from '../../core/random.js';

/** Simulates a user who saves a baseline, follows its advice once, and compares. Rounds are drawn from real ones. */

interface Failure {
  name: string;
  realS: readonly number[];
  /** The width of a random addition, which fills the gaps between the real values. */
  jitterS: number;
  /** What is left of ttl at that point of the HA loop. */
  expiryS: (loopShare: number) => number;
}

const FAILURES: Failure[] = [
  { name: 'dead leader, production', realS: DEAD_LEADER_S, jitterS: 0.1, expiryS: (share) => 30 - 10 * share },
  { name: 'switchover, production', realS: SWITCHOVER_S, jitterS: 0.5, expiryS: () => 0 },
  { name: 'switchover, fast', realS: FAST_SWITCHOVER_S, jitterS: 0.1, expiryS: () => 0 },
];

interface Trial {
  rounds: number;
  unchanged: ComparisonOutcome;
  /** By twice the allowed increase. */
  slower: ComparisonOutcome;
  /** Unchanged, with the advised --max-regression in place of more rounds. */
  widened: ComparisonOutcome;
}

function simulateUser({ realS, jitterS, expiryS }: Failure, firstRounds: number, seed: number): Trial {
  const random = seededRandom(seed);
  const drawRound = (round: number, shiftMs: number): Round => {
    const plan = planRound({ seed, schedule: 'balanced' }, round);
    const noiseS = (realS[Math.floor(random() * realS.length)] ?? 0) + jitterS * (random() - 0.5);
    return roundByHand(round, 1000 * (expiryS(plan.loopShare) + noiseS) + shiftMs, { ...plan, phases: {} });
  };
  const draw = (length: number, shiftMs = 0): Campaign =>
    campaignByHand([cellByHand(Array.from({ length }, (_, index) => drawRound(index + 1, shiftMs)))]);
  const first = draw(firstRounds);
  const need = predictNeed(first, first, DEFAULT_MAX_REGRESSION);
  if (!need) throw new Error(`expected advice from ${firstRounds} rounds, got none`);
  const { rounds, resolutionMs } = need;
  const baseline = rounds > firstRounds ? draw(rounds) : first;
  const allowed = allowedMs(DEFAULT_MAX_REGRESSION, 1000 * (expiryS(0.5) + median(realS)));
  const short = firstRounds < DEFAULT_RUNS ? draw(DEFAULT_RUNS) : first;
  const wider = { ...DEFAULT_MAX_REGRESSION, floorMs: resolutionMs };
  return {
    rounds,
    unchanged: compare(draw(rounds), baseline),
    slower: compare(draw(rounds, 2 * allowed), baseline),
    widened: compare(draw(short.runs), short, wider),
  };
}

function compare(now: Campaign, before: Campaign, max: MaxRegression = DEFAULT_MAX_REGRESSION): ComparisonOutcome {
  return compareWithBaseline(now, before, 'baseline.json', max).outcome;
}

export function simulateBaselines(campaigns: number): string {
  const head = [
    'failure',
    'first rounds',
    'advised',
    'passes',
    'fails',
    'slower: fails',
    'slower: passes',
    'wider limit: passes',
  ];
  const table = new Table({ head });
  for (const failure of FAILURES) {
    for (const firstRounds of [6, 10]) {
      const trials = Array.from({ length: campaigns }, (_, index) => simulateUser(failure, firstRounds, 1000 * index));
      const formatShare = (key: keyof Trial, outcome: ComparisonOutcome): string =>
        `${((100 * trials.filter((trial) => trial[key] === outcome).length) / campaigns).toFixed(1)} %`;
      table.push([
        failure.name,
        firstRounds,
        median(trials.map(({ rounds }) => rounds)),
        formatShare('unchanged', 'none'),
        formatShare('unchanged', 'regression'),
        formatShare('slower', 'regression'),
        formatShare('slower', 'none'),
        formatShare('widened', 'none'),
      ]);
    }
  }
  return `Baselines at the advised rounds (median), ${campaigns} simulated campaigns a row\n${table.toString()}`;
}
