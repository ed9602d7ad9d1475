import { parseBoolean } from '../../cluster/components/patroni/values.js';
import { formatNodes } from '../../deployment/describe.js';
import { setDynamic } from '../../cluster/source/edit.js';
import { parameterOf } from '../../deployment/files.js';
import { caveat, type Fix } from '../../deployment/fix.js';
import { STAYS_OUT, type Found, type Problem, fileRule } from '../rule.js';

function switchedOff(parameter: string, warning: Omit<Found, 'fix'>, advice: Omit<Fix, 'edits'>): Problem {
  return fileRule(`no-${parameter.replaceAll('_', '-')}`, (files) => {
    const nodes = files.nodes.filter((node) => parseBoolean(parameterOf(files, node, parameter)) === false);
    if (nodes.length === 0) return undefined;
    return {
      ...warning,
      text: `${parameter} is off on ${formatNodes(nodes)}: ${warning.text}`,
      fix: { edits: [setDynamic(`postgresql.parameters.${parameter}`, 'on')], ...advice },
    };
  });
}

export const noFsync = switchedOff(
  'fsync',
  {
    title: 'A loss of power can corrupt the database',
    severity: 'data-loss',
    text: 'a loss of power can lose acknowledged writes, and corrupt the database',
  },
  {
    preconditions: [caveat('The disks can flush as often as you commit: check with `pg_test_fsync`.')],
    cost: 'Commits wait for the disk. Earlier writes are safe only after you run `sync` on each host.',
  },
);

export const noFullPageWrites = switchedOff(
  'full_page_writes',
  {
    title: 'pg_rewind cannot run without full_page_writes',
    severity: 'data-loss',
    text: 'pg_rewind refuses to run, and on most file systems a loss of power can tear pages',
    logged: /full_page_writes/,
    symptoms: STAYS_OUT,
  },
  {
    preconditions: [caveat('The disks, the replicas and the archive can take several times as much WAL.')],
    cost: 'PostgreSQL logs a full image of each page, once after each checkpoint. That protects from the next checkpoint on.',
  },
);
