import { formatDuration } from '../../core/units.js';
import type { Attempt, Campaign, Cell, ClientComparison, ComparisonOutcome, Round } from './campaign.js';
import { formatChange, NO_LENGTH, sizeByMedians } from './format-measures.js';
import { compareLosses, describeLosses } from './lost-writes.js';
import { listSamples, valuesOf } from './measures.js';
import { allowedMs, findWorst, judgeShift, type MaxRegression } from './regression.js';
import { LEAST_FOR_COMPARISON } from './sample-size.js';
import { compareRounds } from './stats/compare.js';
import { quantile } from './stats/quantile.js';
import { isSignificantlyGreater } from './stats/rank-sum.js';

/** The user's services and the drivers are compared with a baseline by the same rules as the cluster. */

type RoundClient = NonNullable<Round['clients']>[number];

/** The services and drivers of a campaign, or those that the rounds of some cells have seen. */
export function listClientNames({
  clientNames,
  cells,
}: Pick<Campaign, 'clientNames'> & { cells: readonly Partial<Cell>[] }): string[] {
  const seen = cells.flatMap(({ rounds = [] }) => rounds).flatMap(({ clients = [] }) => clients);
  return clientNames ?? [...new Set(seen.map(({ name }) => name))];
}

/** The rounds in which a client meets a condition, with its outage and its losses in the place of the cluster's. */
function viewFromClient(cell: Cell, name: string, condition: (client: RoundClient) => boolean): Cell {
  const view = ({ writeOutages: _all, harmlessCut: _cut, ...attempt }: Attempt): Attempt[] => {
    const client = attempt.clients?.find((one) => one.name === name);
    if (!client || !condition(client)) return [];
    return [{ ...attempt, writeOutageMs: client.outageMs, outageEnd: client.outageEnd, lostWrites: client.lost ?? 0 }];
  };
  const rounds = cell.rounds.flatMap((round) => {
    const others = { replaced: round.replaced?.flatMap(view), confirmations: round.confirmations?.flatMap(view) };
    return view(round).map((own): Round => ({ ...own, ...others }));
  });
  return { ...cell, rounds };
}

/** The outage of a client has a length only if it has recovered. */
export function viewClientOutages(cell: Cell, name: string): Cell {
  return viewFromClient(cell, name, ({ state }) => state === 'recovered');
}

/** Only the rounds in which the client's data was checked. */
export function viewClientLosses(cell: Cell, name: string): Cell {
  return viewFromClient(cell, name, ({ lost }) => lost !== null);
}

interface Sides {
  name: string;
  before: Cell;
  after: Cell;
  /** How many comparisons share the risk of a false regression. */
  comparisons: number;
}

interface Finding {
  outcome: ComparisonOutcome;
  text: string;
}

/** Compares the outage, the recovery and the lost writes of each client that both cells have. */
export function compareClients(before: Cell, after: Cell, max: MaxRegression, comparisons: number): ClientComparison[] {
  const known = listClientNames({ cells: [before] });
  const names = listClientNames({ cells: [after] }).filter((name) => known.includes(name));
  return names.map((name) => {
    const sides = { name, before, after, comparisons: comparisons * names.length };
    const { finding, ...outage } = compareOutage(sides, max);
    const findings = [finding, ...compareRecovery(sides), ...compareLostWrites(sides)];
    const outcome = findWorst(findings.map((one) => one.outcome));
    const summary = findings.find((one) => one.outcome === outcome)?.text ?? '';
    return { name, ...outage, outcome, summary, sentence: findings.map(({ text }) => `${text}.`).join(' ') };
  });
}

function compareOutage({ name, comparisons, ...cells }: Sides, max: MaxRegression) {
  const [before, after] = [viewClientOutages(cells.before, name), viewClientOutages(cells.after, name)];
  const old = valuesOf(before, 'writeOutage');
  const [baselineP50Ms, p50Ms] = [quantile(old, 0.5), quantile(valuesOf(after, 'writeOutage'), 0.5)];
  const allowed = allowedMs(max, baselineP50Ms ?? 0);
  const samples = [{ before: listSamples(before, 'writeOutage'), after: listSamples(after, 'writeOutage') }];
  // As for the cluster, only the claim of a regression has to share the risk.
  const alone = compareRounds(samples);
  const shift = judgeShift(alone, allowed) === 'none' ? alone : compareRounds(samples, comparisons);
  const finding = ((): Finding => {
    if (old.length < LEAST_FOR_COMPARISON)
      return {
        outcome: 'none',
        text: `The outage of ${name} was not compared: it recovered in too few rounds of the baseline`,
      };
    if (shift?.hasLowerBounds && judgeShift(shift, allowed) === 'inconclusive')
      return { outcome: 'inconclusive', text: `The outage of ${name} was not compared: ${NO_LENGTH}` };
    if (shift?.interval.low == null)
      return {
        outcome: 'inconclusive',
        text: `The outage of ${name} was not compared: it recovered in too few rounds`,
      };
    const outcome = judgeShift(shift, allowed);
    const limit = `the ${formatDuration(allowed)} that are allowed`;
    const texts = {
      none: `Any change of the outage of ${name} is within ${limit}`,
      regression: `The outage of ${name} was ${formatChange(sizeByMedians(shift, baselineP50Ms, p50Ms).estimate, shift.hasLowerBounds)} than in the baseline, more than ${limit}`,
      inconclusive: `More rounds are needed to tell whether the outage of ${name} grew by more than ${limit}`,
    };
    return { outcome, text: texts[outcome] };
  })();
  return { finding, baselineP50Ms, p50Ms, allowedMs: allowed, change: shift, outageOutcome: finding.outcome };
}

function compareRecovery({ name, before, after, comparisons }: Sides): Finding[] {
  const listFailures = ({ rounds }: Cell): number[] =>
    rounds
      .filter(({ leftOut }) => leftOut === null)
      .flatMap(({ clients = [] }) => clients.filter((one) => one.name === name && one.state !== 'unknown'))
      .map(({ state }) => Number(state !== 'recovered'));
  const [old, now] = [listFailures(before), listFailures(after)];
  if (!now.includes(1)) return [];
  const share = (failures: number[]): string => `${failures.filter(Boolean).length} of ${failures.length}`;
  const text = `In ${share(now)} rounds ${name} did not recover, against ${share(old)} in the baseline`;
  if (isSignificantlyGreater(now, old, comparisons)) return [{ outcome: 'regression', text }];
  return [{ outcome: old.includes(1) ? 'none' : 'inconclusive', text }];
}

function compareLostWrites({ name, comparisons, ...cells }: Sides): Finding[] {
  const [before, after] = [viewClientLosses(cells.before, name), viewClientLosses(cells.after, name)];
  const subject = `The lost writes of ${name}`;
  if (before.rounds.length === 0)
    return [{ outcome: 'none', text: `${subject} were not compared: the baseline did not check its data` }];
  if (after.rounds.length === 0)
    return [{ outcome: 'inconclusive', text: `${subject} were not compared: only the baseline checked its data` }];
  const text = `${subject} are ${describeLosses(after)}, against ${describeLosses(before)} in the baseline`;
  return [{ outcome: compareLosses(before, after, comparisons), text }];
}
