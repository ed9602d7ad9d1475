import { formatList } from '../../core/words.js';
import { formatNodes, withPlace } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout } from '../../deployment/files.js';
import { requirement } from '../../deployment/fix.js';
import { failing, inAnyDrill, STAYS_OUT, fileRule } from '../rule.js';

export const twoClusters = fileRule('two-clusters', (files) => {
  const sizeOf = (cluster?: number): number => files.nodes.filter((node) => node.cluster === cluster).length;
  const [largest] = files.nodes.toSorted((a, b) => sizeOf(b.cluster) - sizeOf(a.cluster));
  const strangers = files.nodes.filter(({ cluster }) => cluster !== largest?.cluster);
  if (!strangers[0]) return undefined;
  const where = formatList(strangers.map((node) => withPlace(files, node.label, inLayout(node, 'cluster'))));
  return {
    title: 'The nodes form separate clusters',
    severity: 'data-loss',
    text: `the scope, namespace or DCS of ${where} differs from that of ${largest?.label}: they would form separate clusters, each with its own primary`,
    cause: inLayout(strangers[0], 'cluster'),
    logged: /nodes\.\w+\.cluster/,
    symptoms: inAnyDrill('split-brain', 'no-cluster'),
    rulesOut: 'one-primary',
    fix: {
      edits: [
        byHand(
          `if ${formatNodes(strangers)} belongs to another cluster, leave its file out of \`--config\`; otherwise give it the scope, namespace and DCS of ${largest?.label}`,
        ),
      ],
      preconditions: [
        requirement(`The cluster of ${largest?.label} has the data that you want to keep.`),
        requirement('You have a backup of each primary: each may have writes that the other lacks.'),
      ],
      cost: 'A node that has run on its own needs a new copy of the data. You have to merge its own writes by hand.',
    },
  };
});

export const duplicateName = fileRule('duplicate-name', ({ nodes }) => {
  const second = nodes.find(({ namesake }) => namesake !== undefined);
  if (!second) return undefined;
  return {
    title: 'Two nodes have the same name',
    severity: 'data-loss',
    text: `two nodes have the name ${second.label}: the second refuses to start, or both take the leader key for their own. If these are two versions of one node's file, give only one of them`,
    cause: inLayout(second, 'name'),
    logged: /nodes\.\w+\.name/,
    symptoms: [...inAnyDrill('split-brain', 'no-cluster', 'no-lead'), ...STAYS_OUT, failing('two-holders')],
    rulesOut: 'one-primary',
    fix: {
      edits: [byHand('stop Patroni on one of the two, and start it with a name of its own')],
      preconditions: [requirement('That node is not a primary: `SELECT pg_is_in_recovery()` returns true there.')],
      cost: 'Its PostgreSQL restarts, and it gets a new replication slot.',
    },
  };
});
