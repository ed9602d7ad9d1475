import { readRecoveryLine, type RecoveryLog } from '../../../history/data.js';
import type { Facts } from '../events/facts.js';
import { lsnBytes } from '../../../core/lsn.js';
import { MB } from '../../../core/size.js';
import type { RecoveryWork } from '../../model/recovery-work.js';

const PAGE_BYTES = 8192;

/** All such work from the first fault on, in order of time. Empty for a run whose database was not measured. */
export function recoveryWorkOf(facts: Facts): RecoveryWork[] {
  if (facts.databases.length === 0) return [];
  const lines = facts.recoveryLogs.filter(({ t }) => t >= (facts.firstFaultMs ?? Infinity));
  const byNode = [...Map.groupBy(lines, ({ node }) => node).values()];
  return byNode.flatMap((own) => [...replaysOf(own, facts), ...checkpointsOf(own), ...copiesOf(own)]).sort(byStart);
}

/** Whether a crash recovery took a quarter of an outage or more, or did not end. */
export function isDueToRecovery(work: readonly RecoveryWork[], outageMs: number): boolean {
  return work.some(({ kind, ms }) => kind === 'crash-recovery' && (ms ?? Infinity) >= outageMs / 4);
}

/** False for a promotion that had next to nothing to replay: if that is slow, the data is not the cause. */
export function isDueToData({ kind, bytes }: RecoveryWork): boolean {
  return kind !== 'promotion-replay' || (bytes ?? 0) >= MB;
}

const byStart = (a: RecoveryWork, b: RecoveryWork): number => a.fromMs - b.fromMs;

/** Work of which a node does one piece at a time. */
class Sequence {
  readonly all: RecoveryWork[] = [];
  open: RecoveryWork | null = null;

  begin(kind: RecoveryWork['kind'], { node, t }: RecoveryLog): void {
    this.open = { kind, node, fromMs: t, ms: null, bytes: null };
    this.all.push(this.open);
  }

  end({ t }: RecoveryLog, bytes = this.open?.bytes ?? null): void {
    if (this.open) Object.assign(this.open, { ms: t - this.open.fromMs, bytes });
    this.open = null;
  }
}

function replaysOf(lines: readonly RecoveryLog[], { probesByNode }: Facts): RecoveryWork[] {
  const work = new Sequence();
  let state: 'standby' | 'primary' | 'copied' | 'single-user' = 'standby';
  let from: number | null = null;
  const upTo = (lsn: string): number | null => (from === null ? null : Math.max(0, (lsnBytes(lsn) ?? 0) - from));
  for (const event of lines) {
    const { mark, value = '' } = readRecoveryLine(event.line) ?? {};
    if (mark === 'rewind-done' || mark === 'backup-done') state = 'copied';
    else if (mark === 'interrupted') work.begin(state === 'copied' ? 'copy-replay' : 'crash-recovery', event);
    else if (mark === 'copy-replay' && work.open) work.open.kind = 'copy-replay';
    else if (mark === 'redo-from') from = lsnBytes(value);
    else if (mark === 'redo-to' && work.open) work.open.bytes = upTo(value);
    else if (mark === 'ready') {
      work.end(event);
      state = value === '' ? 'primary' : 'standby';
    } else if (mark === 'single-user') {
      // Patroni swallows the output of this recovery, but logs pg_controldata before and after it.
      work.begin('crash-recovery', event);
      state = 'single-user';
    } else if (mark === 'control-data' && state === 'single-user') {
      work.end(event, upTo(value));
      state = 'standby';
    } else if (mark === 'promote' && state !== 'primary' && !work.open) {
      work.begin('promotion-replay', event);
      from = lsnBytes(probesByNode.get(event.node)?.findLast(({ t, inRecovery }) => t <= event.t && inRecovery)?.lsn);
    }
  }
  return work.all;
}

/** Not those by time or WAL, for which nothing waits, nor the one that is part of a crash recovery. */
function checkpointsOf(lines: readonly RecoveryLog[]): RecoveryWork[] {
  const work = new Sequence();
  for (const event of lines) {
    const { mark, value = '' } = readRecoveryLine(event.line) ?? {};
    if (mark === 'checkpoint-done') work.end(event, Number(value) * PAGE_BYTES);
    if (mark !== 'checkpoint') continue;
    work.open = null;
    if (value.includes('shutdown')) work.begin('shutdown-checkpoint', event);
    else if (value.includes('force')) work.begin('checkpoint', event);
  }
  return work.all;
}

function copiesOf(lines: readonly RecoveryLog[]): RecoveryWork[] {
  const work = new Sequence();
  for (const event of lines) {
    const { mark, value } = readRecoveryLine(event.line) ?? {};
    // Patroni logs the output of pg_rewind after its end.
    const last = work.all.at(-1);
    if (mark === 'rewind') work.begin('rewind', event);
    else if (mark === 'backup' && work.open?.kind !== 'base-backup') work.begin('base-backup', event);
    else if (mark === 'backup-done' || (mark === 'rewind-done' && value === '0')) work.end(event);
    else if (last && (mark === 'rewind-size' || mark === 'backup-size')) last.bytes = Number(value) * 1024;
  }
  return work.all;
}
