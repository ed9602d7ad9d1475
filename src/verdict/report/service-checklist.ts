import type { ClientOutcome } from '../judge/routes/clients.js';
import type { RunResult, Verdict } from '../judge/run-result.js';
import { clientFootnotes, formatOutageCells } from './clients.js';
import { numbers, small, verdictMark, type Block, type Section } from './document/model.js';
import { count, formatOutage } from './format.js';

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
      const [outage] = formatOutageCells(client);
      const times = [outage, formatOutage(run.result.timings.writeOutageMs)];
      return [
        [verdictMark(findVerdict(client, run.result)), link(run), ...times, count(client.errors), count(client.lost)],
      ];
    });
    const columns = ['', 'scenario', ...numbers('service down', 'cluster down', 'errors', 'lost')];
    const notes = clientFootnotes({ clients: services.filter((service) => service.name === name) }).map(small);
    return { id: `service-${index + 1}`, title: `The service ${name}`, blocks: [{ columns, cells }, notes] };
  });
}

/** The verdict of the run, unless only other clients have kept it from passing. */
function findVerdict({ name }: ClientOutcome, { verdict, checks }: RunResult): Verdict {
  const open = checks.filter((check) => check.verdict !== 'pass' && !check.isNote);
  const missed = open.flatMap(({ limits = [] }) => limits.filter((limit) => limit.verdict === 'fail'));
  const isOfOthers = missed.length > 0 && !missed.some((limit) => limit.client === name);
  return isOfOthers && open.length === 1 && verdict !== 'error' ? 'pass' : verdict;
}
