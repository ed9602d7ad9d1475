import type { ClientOutcome } from '../measure/routes/clients.js';
import type { RunResult } from '../explain/run-result.js';
import { clientFootnotes, formatOutageCells } from './clients.js';
import { numbers, small, strong, verdictMark, type Block, type Section } from './document/model.js';
import { count, duration, formatOutage } from './format.js';
import type { Verdict } from '../checks/result.js';
import { findRouteEnd } from '../explain/outage-end.js';

/** Longer than any recommended timeout. */
const LONG_EXCESS_MS = 10_000;

/** For each service of several runs: a table with a row for each scenario. `link` names the scenario. */
export function listServiceChecklists<Run extends { result: RunResult }>(
  runs: readonly Run[],
  link: (run: Run) => Block = ({ result }) => result.scenario,
): Section[] {
  const services = runs.flatMap(({ result }) => result.clients?.filter(({ service }) => service) ?? []);
  return [...new Set(services.map(({ name }) => name))].map((name, index) => {
    const cells = runs.flatMap((run): Block[][] => {
      const client = run.result.clients?.find((one) => one.name === name);
      if (!client) return [];
      const [outage] = formatOutageCells(client, run.result);
      const times = [
        hasLongExcess(client) ? strong(`${outage} !`) : outage,
        (findRouteEnd(run.result) && run.result.timings.writeOutageMs ? 'at least ' : '') +
          formatOutage(run.result.timings.writeOutageMs),
      ];
      return [
        [verdictMark(findVerdict(client, run.result)), link(run), ...times, count(client.errors), count(client.lost)],
      ];
    });
    const columns = ['', 'scenario', ...numbers('service down', 'cluster down', 'errors', 'lost')];
    const own = services.filter((service) => service.name === name);
    const notes = [...clientFootnotes({ clients: own }), ...describeLongExcess(own)].map(small);
    return { id: `service-${index + 1}`, title: `The service ${name}`, blocks: [{ columns, cells }, notes] };
  });
}

function hasLongExcess({ state, excessMs }: ClientOutcome): boolean {
  return state === 'recovered' && excessMs > LONG_EXCESS_MS;
}

function describeLongExcess(outcomes: readonly ClientOutcome[]): string[] {
  const lengthsMs = outcomes.filter(hasLongExcess).map(({ excessMs }) => excessMs);
  if (lengthsMs.length === 0) return [];
  const length = duration(Math.max(...lengthsMs));
  return [`“!”: was down for up to ${length} while the cluster was up; “excess” in a file of clients limits that`];
}

/** The verdict of the run, unless only other clients have kept it from passing. */
function findVerdict({ name, doubt }: ClientOutcome, { verdict, checks, clients = [] }: RunResult): Verdict {
  const open = checks.filter((check) => check.verdict !== 'pass' && !check.isNote);
  const missed = open.flatMap(({ limits = [] }) => limits.filter((limit) => limit.verdict === 'fail'));
  const isDoubted = open[0]?.name === 'clients' && clients.some((client) => client.doubt);
  const isOfOthers = (missed.length > 0 || isDoubted) && !missed.some((limit) => limit.client === name);
  if (!isOfOthers || open.length > 1 || verdict === 'error') return verdict;
  return doubt ? 'inconclusive' : 'pass';
}
