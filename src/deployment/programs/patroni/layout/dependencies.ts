import { valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { ignoredLogicalSlots, logicalEntries } from '../slots.js';
import { isTruthy, parseBoolean, scalarText, sectionOf } from '../../../../cluster/components/patroni/values.js';
import type { WalReport } from '../../../../cluster/state/lasting-troubles.js';
import type { ArchiveUse, Layout, NodeLayout } from '../../../../cluster/topology/layout.js';
import { doesSomething } from '../archive.js';
import { SLOT_KEYS } from '../../../../cluster/components/patroni/ignored.js';
import { isLocal, parseHost } from '../../../../cluster/source/addresses.js';
import { readArchiveCommand } from './archive-command.js';
import { parameterIn, sectionWith, type NodeContext } from './context.js';
import { BY_DEFAULT } from '../../../../cluster/components/patroni/source/reasons.js';

/** What depends on a failover, for the rules that follow it through one. What the files cannot tell is assumed. */

type Written = ReturnType<typeof parameterIn>;

/** Whether a node's REST API asks its callers for a certificate. */
export function takeVerifyClient({ file, findings, locate }: NodeContext): NodeLayout['rest'] {
  const at = (...path: string[]): unknown => valueAt(file?.values, path);
  const verifyClient = (['optional', 'required'] as const).find(
    (mode) => mode === scalarText(at('restapi', 'verify_client')).toLowerCase(),
  );
  if (!file || !verifyClient || !isTruthy(at('restapi', 'certfile'))) return {};
  locate('rest.verifyClient', file.place('restapi', 'verify_client'));
  if (verifyClient === 'required')
    findings.assume(
      'restapi.verify_client: required',
      "each check of the REST API outside HAProxy, such as Consul's or a script's, shows a client certificate",
      BY_DEFAULT,
    );
  return { verifyClient };
}

/** The members on which a node's archive lies. Nothing of the commands' text is kept: it may hold secrets. */
export function takeArchive(context: NodeContext): NodeLayout['archive'] {
  const isOff = parseBoolean(parameterIn(context, 'archive_mode')?.value) === false;
  const push = useOf(isOff ? undefined : parameterIn(context, 'archive_command'), 'push', context);
  const restore = useOf(restoreCommandOf(context), 'restore', context);
  return (push ?? restore) && { push, restore };
}

function restoreCommandOf(context: NodeContext): Written {
  const sections = [
    sectionWith(context, 'recovery_conf')?.section('recovery_conf'),
    isTruthy(valueAt(context.dynamic.values, ['standby_cluster', 'restore_command']))
      ? context.dynamic.section('standby_cluster')
      : undefined,
  ];
  const section = sections.findLast((one) => one && 'restore_command' in one.values);
  const written = section && { value: section.values['restore_command'], place: section.place('restore_command') };
  return parameterIn(context, 'restore_command') ?? written;
}

function useOf(written: Written, use: 'push' | 'restore', context: NodeContext): ArchiveUse | undefined {
  if (!written || !doesSomething(written.value)) return undefined;
  const { network, findings, locate } = context;
  const { alternatives, fatalHosts } = readArchiveCommand(scalarText(written.value));
  const membersAt = (hosts: readonly string[]): string[] =>
    hosts
      .flatMap((host) => parseHost(host) ?? [])
      .flatMap((host) => (isLocal(host) ? [] : network.named(host).map(({ node }) => node)));
  const [first = [], ...others] = alternatives.map(membersAt);
  const members = [...new Set(first)].filter((node) => others.every((one) => one.includes(node)));
  const isFatal = use === 'restore' && membersAt(fatalHosts).some((node) => members.includes(node));
  if (members.length > 0) {
    locate(`archive.${use}`, written.place);
    return { members, isFatal: isFatal || undefined };
  }
  // A script may discard the WAL, as Timescale's does while its backups are off.
  findings.assume(
    'the WAL archive',
    'it really gets the WAL, is not stored on a member, and every node reaches it; its commands do not show this',
    BY_DEFAULT,
  );
  if (use === 'restore' && fatalHosts.length > 0)
    findings.assume(
      'the host of restore_command',
      'it is up during a failover; if not, ssh exits with 255, and a code above 125 stops PostgreSQL',
      BY_DEFAULT,
    );
  return undefined;
}

const LIBRARIES = [
  ['copies', /pg_failover_slots/],
  ['decodes', /wal2json|decoderbufs|pglogical/],
] as const;

export function takeLogicalSlots(
  context: NodeContext,
  wal: WalReport | undefined,
): Pick<Layout, 'logicalSlots' | 'slotLibrary'> {
  const { dynamic, findings, network } = context;
  const key = SLOT_KEYS.find((one) => isTruthy(dynamic.values[one])) ?? 'slots';
  const slots = logicalEntries(dynamic.values[key]);
  for (const [index, { name }] of slots.entries())
    network.standIns.locate(`logicalSlots.${index}`, dynamic.place(key, name));
  const valueOf = (name: string, from = context): string => scalarText(parameterIn(from, name)?.value).toLowerCase();
  const slotLibrary = LIBRARIES.find(([, names]) => names.test(valueOf('shared_preload_libraries')))?.[0];
  if (wal?.logicalSlots && slotLibrary !== 'copies') {
    const matchers = [dynamic.values['ignore_slots'] ?? []].flat().map(sectionOf);
    const unlisted = wal.logicalSlots
      .filter(({ name }) => !slots.some((one) => one.name === name))
      .map((slot) => {
        const isIgnored = matchers.some((one) =>
          (['name', 'type', 'database', 'plugin'] as const).every((part) => (one[part] ?? slot[part]) === slot[part]),
        );
        return { name: slot.name, isValid: false, onPrimary: { isFailover: slot.isFailover, isIgnored } };
      });
    return { logicalSlots: slots.length + unlisted.length > 0 ? [...slots, ...unlisted] : undefined };
  }
  // Patroni takes it only from the dynamic configuration.
  if (valueOf('wal_level', { ...context, file: undefined }) === 'logical') {
    const isNamed = slots.length + ignoredLogicalSlots(dynamic.values['ignore_slots']).length > 0;
    const isSynced = parseBoolean(valueOf('sync_replication_slots')) === true;
    if (slotLibrary === 'copies') findings.assume('logical slots', 'pg_failover_slots copies each', BY_DEFAULT);
    else if (isSynced || isNamed || !slotLibrary)
      findings.assume(
        'logical slots',
        assumedSlots(isSynced, isNamed),
        wal ? { kind: 'assumed', affects: 'rejoin', name: 'logical-slots', option: '--dsn URL' } : BY_DEFAULT,
      );
  }
  return { logicalSlots: slots.length > 0 ? slots : undefined, slotLibrary };
}

/** Installers set `wal_level: logical` just in case, so it does not tell that a slot exists. */
function assumedSlots(isSynced: boolean, isNamed: boolean): string {
  if (isSynced)
    return 'each that is not below `slots` has `failover`, and Patroni is 4.1 or later or has it in `ignore_slots`';
  const known = isNamed ? 'only those that the files name' : 'none is in use, although wal_level is logical';
  return `${known}; a failover loses each that is not below \`slots\``;
}
