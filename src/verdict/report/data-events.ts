import type { DataEvent } from '../../history/data.js';
import { formatBytes } from '../judge/events/lsn.js';
import { withoutTimestamp } from './shape/event-filter.js';

export function describeDataEvent(event: DataEvent): string {
  switch (event.kind) {
    case 'data-progress':
      return event.text;
    case 'database':
      return `${event.node} holds ${formatBytes(event.bytes)}, its last checkpoint began at ${event.redoLsn}`;
    case 'background':
      return `pgbench on ${event.node}${event.ended === undefined ? `: ${event.perSecond}/s` : ` ended: ${event.ended}`}`;
    case 'recovery-log':
      return withoutTimestamp(event.line);
  }
}
