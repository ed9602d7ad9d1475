import { numbers, type Table } from '../../../verdict/report/document/model.js';
import { count } from '../../../verdict/report/format.js';
import type { Campaign, Statistic } from '../campaign.js';
import { countsForRoutes } from '../route-analysis.js';
import { formatStatistic } from '../format-measures.js';
import { summarize } from '../stats/summary.js';

/** A row for each client of each cell. Its counts are totals. */
export function clientTable({ cells }: Pick<Campaign, 'cells'>): Table {
  const rows = cells.flatMap((cell) => {
    const all = cell.rounds.filter(countsForRoutes).flatMap((round) => round.clients ?? []);
    return [...Map.groupBy(all, ({ name }) => name)].map(([name, rounds]) => {
      const back = rounds.filter(({ state }) => state === 'recovered');
      const ended = rounds.filter(({ state }) => state === 'recovered' || state === 'not-recovered');
      const at = (key: 'outageMs' | 'excessMs', name: Statistic): string => {
        const samples = ended.map((one) => ({
          value: one[key],
          isLowerBound: one.state !== 'recovered' || one.outageEnd !== undefined || undefined,
        }));
        return formatStatistic(summarize(samples), name);
      };
      const total = (key: 'lost' | 'doubled') =>
        rounds.every((one) => one[key] === null) ? '–' : count(rounds.reduce((sum, one) => sum + (one[key] ?? 0), 0));
      const times = [at('outageMs', 'p50Ms'), at('outageMs', 'maxMs'), at('excessMs', 'p50Ms')];
      return [
        `${name} ${cell.name}`.trim(),
        `${back.length} of ${rounds.length}`,
        ...times,
        total('lost'),
        total('doubled'),
      ];
    });
  });
  return {
    columns: ['client', ...numbers('recovered', 'p50', 'longest', 'excess p50', 'lost', 'doubled')],
    cells: rows,
  };
}
