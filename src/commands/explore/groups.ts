import type { RunRecord } from './store.js';
import { hasTag } from '../../verdict/checks/index.js';

type Ended = Pick<RunRecord, 'verdict' | 'cause' | 'failed' | 'replication'>;

/** The same for runs that ended for the same reason, whatever their nodes and numbers. */
export function symptomOf({ verdict, cause, failed: [check = ''], replication }: Ended): string {
  // The last sentence is the nearest to the cause.
  const sentence = (cause ?? '').split(/(?<=\.) (?=\w)/).at(-1) ?? '';
  const [reason = ''] = verdict === 'inconclusive' ? sentence.split(': ') : [sentence];
  const words = reason
    .replace(/\([^()]*\)/g, '')
    .replace(/\b[a-z-]+\d+\b((,| and) [a-z-]+\d+\b)*/gi, 'NODE')
    .replace(/\d[\d.,]*( ?(ms|s|min|[kMG]?B)\b)?/g, 'N')
    .replace(/N( N)+/g, 'N')
    .replace(/ for N( in N periods)?/g, '')
    .replace(/s\b/g, '')
    .replace(/\s+/g, ' ');
  return [verdict, check, hasTag(check, 'replication-mode') ? replication : '', words].join('/');
}

/** Runs with equal symptoms, in the order of their first. */
export function groupsOf(records: readonly RunRecord[]): [RunRecord, ...RunRecord[]][] {
  return [...Map.groupBy(records, symptomOf).values()] as [RunRecord, ...RunRecord[]][];
}
