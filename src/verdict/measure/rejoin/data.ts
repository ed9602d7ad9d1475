import { formatDuration, formatBytes } from '../../../core/units.js';
import type { Background } from '../../../cluster/topology/add-ons/data.js';
import type { AmcheckResult } from '../../../history/data.js';
import type { Analysis } from '../analysis.js';
import { lsnBytes } from '../../../core/lsn.js';
import { overlapMs } from '../../../core/interval.js';
import { isDueToData, recoveryWorkOf } from './recovery-work.js';
import { WORK_LABELS, type RecoveryWork } from '../../model/recovery-work.js';

/** The database when the first fault came, and the work that its recovery took. */
export interface DataResult {
  databaseBytes: number;
  /** From the start of the steady phase to the first fault. */
  walBytesPerSecond: number | null;
  /** Since the leader's last checkpoint. */
  walToReplayBytes: number | null;
  maxWalSize: string;
  /** `perSecond`: what pgbench reached before the first fault. `ends`: why it had to start again, each time. */
  background?: Background & { perSecond: number | null; ends: string[] };
  work: RecoveryWork[];
  /** One for each node that crashed or was rewound. Absent if none was to be checked. */
  amcheck?: AmcheckResult[];
}

/** No field for a run whose database was not measured. */
export function dataIn({ facts, scenario }: Pick<Analysis, 'facts' | 'scenario'>): { data?: DataResult } {
  const untilMs = facts.firstFaultMs ?? facts.load.toMs;
  const database = facts.databases.findLast(({ t }) => t <= untilMs);
  if (!database) return {};
  const acks = facts.acks.filter(({ t }) => t >= facts.load.fromMs && t <= untilMs);
  const [first, last] = [acks[0], acks.at(-1)];
  const walSince = (lsn: string | undefined): number | null => {
    const [from, to] = [lsnBytes(lsn), lsnBytes(last?.lsn)];
    return from === null || to === null ? null : Math.max(0, to - from);
  };
  const written = walSince(first?.lsn);
  const seconds = ((last?.t ?? 0) - (first?.t ?? 0)) / 1000;
  const background = measureBackground({ facts, scenario });
  const amcheck = facts.amchecks.map(({ id: _id, kind: _kind, t: _t, unc: _unc, src: _src, ...result }) => result);
  return {
    data: {
      databaseBytes: database.bytes,
      walBytesPerSecond: written === null || seconds === 0 ? null : Math.round(written / seconds),
      walToReplayBytes: walSince(database.redoLsn),
      maxWalSize: database.maxWalSize,
      ...(background && { background }),
      work: recoveryWorkOf(facts),
      ...(amcheck.length > 0 && { amcheck }),
    },
  };
}

/** The user's load with the rate that it reached before the first fault; undefined for a run without one. */
export function measureBackground({ facts, scenario }: Pick<Analysis, 'facts' | 'scenario'>): DataResult['background'] {
  if (!scenario.stack.background) return undefined;
  const { background, firstFaultMs, load } = facts;
  const untilMs = firstFaultMs ?? load.toMs;
  const rates = background.filter(({ t }) => t <= untilMs).flatMap(({ perSecond }) => perSecond ?? []);
  return {
    ...scenario.stack.background,
    perSecond: rates.length === 0 ? null : rates.reduce((sum, rate) => sum + rate) / rates.length,
    ends: background.flatMap(({ ended }) => ended ?? []),
  };
}

/** The work that keeps writes down while it lasts, if the node that leads before or after does it. */
const BLOCKING: readonly RecoveryWork['kind'][] = ['crash-recovery', 'shutdown-checkpoint', 'promotion-replay'];

/** For the headline: the work that took a third of the outage or more. Otherwise empty. */
export function describeSlowWork({ facts, outage: { main }, leadership }: Analysis): string {
  if (!main) return '';
  const slow = recoveryWorkOf(facts)
    .filter(isDueToData)
    .find(
      ({ kind, node, fromMs, ms }) =>
        BLOCKING.includes(kind) &&
        node === (kind === 'shutdown-checkpoint' ? leadership.before : leadership.after) &&
        3 * overlapMs(main, { fromMs, toMs: fromMs + (ms ?? 0) }) >= main.toMs - main.fromMs,
    );
  if (!slow) return '';
  const size = slow.bytes === null ? '' : ` for ${formatBytes(slow.bytes)}`;
  return `The ${WORK_LABELS[slow.kind]} took ${formatDuration(slow.ms ?? 0)}${size}.`;
}
