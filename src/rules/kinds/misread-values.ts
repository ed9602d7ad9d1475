import { misreadValues as misreadIn } from '../../cluster/components/patroni/dynamic-config.js';
import { byHand } from '../../cluster/source/edit.js';
import { requirement, type Fix, type Severity } from '../../deployment/fix.js';
import { rule, type Subject } from '../rule.js';

const fix: Fix = {
  edits: [byHand('write the value that you mean in a form that Patroni reads, or remove it')],
  preconditions: [requirement('You want that value in force.')],
  cost: 'The cluster then runs with a value that it has never had.',
};

export const misreadValues = rule('misread-value', (subject) =>
  (subject.stored?.misread ?? []).map((text) => {
    const path = misreadIn(subject.files?.dynamic).find(({ message }) => message === text)?.path;
    return {
      of: text,
      title: 'Patroni misreads a value',
      severity: severityOfIgnored(text, subject),
      text,
      cause: path && { of: 'dynamic', path },
      fix,
    };
  }),
);

const OF_FAILOVER =
  /\b(ttl|loop_wait|retry_timeout|\w+_start_timeout|failsafe_mode|use_pg_rewind|nofailover|failover_priority)\b/;

/** A setting that has no effect is as grave as what it was to prevent. `text` names the settings. */
export function severityOfIgnored(text: string, { promises }: Subject): Severity {
  if (text.includes('synchronous_mode') && !promises.keepsWrites) return 'data-loss';
  return OF_FAILOVER.test(text) ? 'outage' : 'advice';
}
