import { formatDuration, formatBytes } from '../../../core/units.js';
import { WORK_LABELS } from '../../../verdict/model/recovery-work.js';
import type { Campaign } from '../campaign.js';

/** "1.2 MB to 3.4 MB", or one value if both ends read the same. */
function span(values: readonly (number | null)[], format: (value: number) => string): string {
  const known = values.filter((value) => value !== null);
  if (known.length === 0) return 'unknown';
  return [...new Set([Math.min(...known), Math.max(...known)].map(format))].join(' to ');
}

/** For each cell with data: the least and the most of its rounds. */
export function describeCampaignData({ cells }: Pick<Campaign, 'cells'>): string[] {
  const labels: Readonly<Record<string, string>> = WORK_LABELS;
  return cells.flatMap(({ name, rounds }) => {
    const all = rounds.flatMap(({ data }) => data ?? []);
    if (all.length === 0) return [];
    const size = (key: 'databaseBytes' | 'walBytesPerSecond' | 'walToReplayBytes'): string =>
      span(
        all.map((data) => data[key]),
        formatBytes,
      );
    const pieces = all.flatMap((data) => data.work);
    const work = [...Map.groupBy(pieces, ({ kind }) => kind)].map(([kind, own]) => {
      const [bytes, ms] = [own.map((one) => one.bytes), own.map((one) => one.ms)];
      const time = ms.some((one) => one !== null) ? ` in ${span(ms, formatDuration)}` : '';
      return `; ${labels[kind] ?? kind} of ${span(bytes, formatBytes)}${time}`;
    });
    return (
      `${name === '' ? 'Database' : `${name}: database`} ${size('databaseBytes')}, WAL rate ` +
      `${size('walBytesPerSecond')}/s, WAL to replay ${size('walToReplayBytes')}${work.join('')}.`
    );
  });
}
