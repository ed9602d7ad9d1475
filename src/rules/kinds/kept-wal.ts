import { isTruthy, parseInteger, scalarText } from '../../cluster/components/patroni/values.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand, setDynamic, type Setting } from '../../cluster/source/edit.js';
import {
  findSettings,
  hasRestoreCommand,
  parameterOf,
  usesSlots,
  writtenFor,
  type FileNode,
  type Files,
} from '../../deployment/files.js';
import { caveat, requirement } from '../../deployment/fix.js';
import { inAnyDrill, type Problem, fileRule } from '../rule.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const KEEP_WAL = getProcedure('keep-wal');

/** With this much, the user has chosen wal_keep_size in place of slots. */
const ENOUGH_WAL_MB = 1024;
const DEFAULT_WAL_MB = 128;

function parameter(name: string): Setting {
  return { of: 'dynamic', path: ['postgresql', 'parameters', name] };
}

/** The nodes whose parameters are all in the sources. */
function whollyKnown(files: Files): FileNode[] {
  if (!isTruthy(files.dynamic)) return [];
  return files.nodes.filter((node) => node.written && !writtenFor(files, node, 'custom_conf'));
}

function isUnbounded(files: Files, node: FileNode): boolean {
  return (parseInteger(parameterOf(files, node, 'max_slot_wal_keep_size'), 'MB') ?? -1) < 0;
}

const unboundedSlots = fileRule('unbounded-slots', (files) => {
  if (!usesSlots(files) || !whollyKnown(files).some((node) => isUnbounded(files, node))) return undefined;
  return {
    title: "A stuck replica can fill the leader's disk",
    severity: 'advice',
    text: "max_slot_wal_keep_size sets no limit: the slot of a replica that is stuck can fill the leader's disk in time",
    cause: parameter('max_slot_wal_keep_size'),
    fix: {
      edits: [byHand('set `max_slot_wal_keep_size` to what the disk of pg_wal can spare')],
      preconditions: [
        requirement('PostgreSQL is 13 or later, and no slot in `pg_replication_slots` is that far behind.'),
      ],
      isTrade: true,
      cost: 'A replica or a logical consumer that falls further behind loses its slot, and needs the archive or a new copy.',
    },
  };
});

const noKeptWal: Problem = {
  ...fileRule('no-kept-wal', (files) => {
    const keptMb = parseInteger(findSettings(files).parameters['wal_keep_size'], 'MB') ?? DEFAULT_WAL_MB;
    const restores = files.nodes.some((node) => hasRestoreCommand(files, node));
    if (usesSlots(files) || restores || keptMb >= ENOUGH_WAL_MB) return undefined;
    const edit = files.nodes.some((node) => isUnbounded(files, node))
      ? byHand('turn `postgresql.use_slots` on, with a `max_slot_wal_keep_size` that the disk can spare')
      : setDynamic('postgresql.use_slots', true);
    return {
      title: 'A replica that was down may need a new copy',
      severity: 'advice',
      text: `use_slots is off, and there is no restore_command: a replica that misses more than ${keptMb} MB of WAL may need a new copy of all data`,
      cause: { of: 'dynamic', path: ['postgresql', 'use_slots'] },
      fix: {
        edits: [edit],
        preconditions: [requirement(KEEP_WAL.needs)],
        isTrade: true,
        cost: KEEP_WAL.costs,
      },
    };
  }),
};

const noArchiveCommand = fileRule('no-archive-command', (files) => {
  const nodes = whollyKnown(files).filter((node) => {
    const valueOf = (name: string): string => scalarText(writtenFor(files, node, 'parameters', `archive_${name}`));
    return /^(on|true|always)$/i.test(valueOf('mode')) && valueOf('command') + valueOf('library') === '';
  });
  if (nodes.length === 0) return undefined;
  return {
    title: 'The leader keeps all WAL until its disk is full',
    severity: 'outage',
    canMissRto: true,
    text: `archive_mode is on without an archive_command in the files of ${formatNodes(nodes)}: such a leader keeps all WAL until its disk is full`,
    cause: parameter('archive_mode'),
    fix: {
      edits: [byHand('set the `archive_command` of your backup tool')],
      preconditions: [requirement('`SHOW archive_command` is empty, and the new command works on every node.')],
      cost: 'All WAL that has piled up goes to the archive at once.',
    },
  };
});

const fewSenders = fileRule('few-senders', (files) => {
  const { nodes } = files;
  const { parameters } = findSettings(files);
  const names = ['max_wal_senders', ...(usesSlots(files) ? ['max_replication_slots'] : [])];
  // A base backup takes two.
  const name = names.find((one) => Number(parameters[one]) < nodes.length);
  if (name === undefined) return undefined;
  return {
    title: 'There are too few WAL senders or slots',
    severity: 'outage',
    text: `${name} is ${scalarText(parameters[name])} for ${nodes.length} nodes: that is too few to copy one replica while the others stream`,
    logged: /number of requested standby connections/,
    symptoms: inAnyDrill('no-cluster', 'stuck'),
    fix: {
      edits: [setDynamic(`postgresql.parameters.${name}`, 2 * nodes.length + 2)],
      preconditions: [caveat('You can restart every PostgreSQL, the replicas first.')],
      cost: 'Writes pause while the leader restarts.',
    },
  };
});

export const WAL_RULES = [fewSenders, noKeptWal, noArchiveCommand, unboundedSlots];
