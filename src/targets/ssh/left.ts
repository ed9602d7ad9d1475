import { parseRunLabel } from '../../infra/docker/labels.js';
import { openEntries } from '../../scenario/faults/journal.js';
import type { UndoRecord } from '../../scenario/faults/undo/registry.js';
import { LEASE_S, RELEASE_BY_HAND } from '../../scenario/faults/guard.js';

/** What the drills of this process could not undo, and how to remove it. Empty if there is nothing. */
export function describeLeftOnHosts(): string {
  const own = openEntries().filter(({ runId, isOfHosts }) => isOfHosts && parseRunLabel(runId)?.pid === process.pid);
  const lines = new Set(own.flatMap(({ records }) => records.flatMap(describeLeft)));
  if (lines.size === 0) return '';
  const end = '`patroni-chaos heal` removes all of it, once the cluster answers.';
  return `\nNot known to be healed:\n${[...lines].map((line) => `  ${line}\n`).join('')}${end}\n`;
}

function describeLeft(record: UndoRecord): string[] {
  const { id } = record.ref;
  if (record.undo === 'host-script') {
    return [
      `${id}: its faults. It undoes them ${LEASE_S} s after our last contact, or at once by \`${RELEASE_BY_HAND}\`.`,
    ];
  }
  if (record.undo === 'release-pod') return [`${id}: its fault. It undoes it ${LEASE_S} s after our last contact.`];
  if (record.undo === 'await-pod') return [`${id}: it has not come back. See \`kubectl describe\`.`];
  if (record.undo === 'delete-pod') return [`${id}: the pod of the load. It ends by itself, and can be deleted.`];
  if (record.undo === 'boot-host')
    return [`${id}: it has not come back from its boot. Look at its console and its power.`];
  return record.undo === 'drop-tables'
    ? [`the database ${record.database}: it may still have the schema patroni_chaos.`]
    : [];
}
