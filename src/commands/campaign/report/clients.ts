import { grouped } from '../../../verdict/judge/events/grouped.js';
import { numbers, type Table } from '../../../verdict/report/document/model.js';
import { count, duration } from '../../../verdict/report/format.js';
import type { Campaign } from '../campaign.js';
import { countsForRoutes } from '../route-analysis.js';
import { quantile, sorted } from '../stats/quantile.js';

/** A row for each client of each cell. Times are those of the rounds in which it recovered; counts are totals. */
export function clientTable({ cells }: Pick<Campaign, 'cells'>): Table {
  const rows = cells.flatMap((cell) => {
    const all = cell.rounds.filter(countsForRoutes).flatMap((round) => round.clients ?? []);
    return [...grouped(all, ({ name }) => name)].map(([name, rounds]) => {
      const back = rounds.filter(({ state }) => state === 'recovered');
      const at = (key: 'outageMs' | 'excessMs', q: number) =>
        duration(quantile(sorted(back.map((one) => one[key])), q));
      const total = (key: 'lost' | 'doubled') =>
        rounds.every((one) => one[key] === null) ? '–' : count(rounds.reduce((sum, one) => sum + (one[key] ?? 0), 0));
      const times = [at('outageMs', 0.5), at('outageMs', 1), at('excessMs', 0.5)];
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
