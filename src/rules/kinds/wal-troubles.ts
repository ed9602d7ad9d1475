import { expandProcedures } from '../../cluster/procedures/expand.js';
import { type WalTrouble, describeFailingArchive } from '../../cluster/state/wal-troubles.js';
import { formatBytes } from '../../core/units.js';
import { rule, type Found, type Problem, type Subject } from '../rule.js';

/** A rule about each lasting trouble of one kind in a running cluster. */
function troubleRule<Kind extends WalTrouble['kind']>(
  name: string,
  kind: Kind,
  describe: (trouble: Extract<WalTrouble, { kind: Kind }>, subject: Subject) => Found,
): Problem {
  const isOwn = (trouble: WalTrouble): trouble is Extract<WalTrouble, { kind: Kind }> => trouble.kind === kind;
  return rule(name, (subject) =>
    subject.walTroubles?.filter(isOwn).map((trouble) => ({ of: trouble.member, ...describe(trouble, subject) })),
  );
}

/** Patroni's leader race compares positions, and never asks whether a replica streams (ha.py, _is_healthiest_node). */
const replicaWithoutWal = troubleRule('replica-without-wal', 'replica', (trouble, { configuration: { patroni } }) => {
  const { member, usesArchive, isStandbyLeader, isNofailover } = trouble;
  const title = 'A replica receives no WAL';
  const what = `${member} receives no WAL${usesArchive ? ' by streaming, at most whole files from the archive' : ''}`;
  const whyNoFix = expandProcedures(
    'The log of its PostgreSQL says why. If neither the leader nor an archive has the WAL that it needs, {do:reinit}.',
  );
  if (isStandbyLeader)
    return { title, severity: 'data-loss', text: `${what}: the standby cluster falls behind its source`, whyNoFix };
  if (isNofailover) return { title, severity: 'outage', text: `${what}: its readers get old rows`, whyNoFix };
  if (patroni.synchronousMode)
    return {
      title,
      severity: 'outage',
      text: `${what}: it confirms no commit, and its readers get old rows`,
      whyNoFix,
    };
  const limit = formatBytes(patroni.maximumLagOnFailoverBytes);
  const text = `${what}: while it lags by at most ${limit} (maximum_lag_on_failover) and no other replica is ahead, Patroni would still promote it, and the writes that it lacks would be lost`;
  return { title, severity: 'data-loss', text, whyNoFix };
});

const unusedSlot = troubleRule('unused-slot', 'slot', ({ member, slot, isOfMember }) => ({
  of: `${member} ${slot.name}`,
  title: 'A slot without a consumer holds WAL',
  severity: 'outage',
  text: `the ${slot.type} slot ${slot.name} on ${member} holds ${formatBytes(slot.retainedBytes ?? 0)} of WAL, and nothing reads from it: the WAL grows until max_slot_wal_keep_size, or until the disk is full`,
  whyNoFix: isOfMember
    ? 'Patroni keeps it for a member: bring that member back, or take it out of the cluster.'
    : expandProcedures('Start its consumer. If you cannot, {do:drop-slot}.'),
}));

const failingArchive = troubleRule('failing-archive', 'archive', (trouble) => {
  return {
    title: 'The WAL archive does not work',
    severity: 'outage',
    text: `${describeFailingArchive(trouble.member, trouble)}: no backup can be restored past that point, and the WAL grows until the disk is full`,
    whyNoFix: 'The log of its PostgreSQL has the error of archive_command, unless that hangs or is empty.',
  };
});

export const WAL_TROUBLE_RULES: readonly Problem[] = [replicaWithoutWal, unusedSlot, failingArchive];
