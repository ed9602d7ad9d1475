import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout } from '../../deployment/files.js';
import { requirement } from '../../deployment/fix.js';
import { LASTING_OUTAGE, fileRule } from '../rule.js';
import { listMachines } from '../../cluster/topology/layout.js';

export const nodesOnOneHost = fileRule('nodes-on-one-host', ({ layout, nodes }, { configuration: { patroni } }) => {
  const groups = listMachines(layout).map((programs) => nodes.filter(({ name }) => programs.includes(name)));
  const together = groups.find(({ length }) => length > 1);
  if (!together?.[1]) return undefined;
  const hasSurvivor = nodes.some((node) => node.mayLead && !together.includes(node));
  const standby = patroni.synchronousMode ? ', and they may be the leader and its synchronous standby' : '';
  return {
    title: 'Several nodes fail with one host',
    severity: hasSurvivor && !patroni.synchronousMode ? 'advice' : 'no-failover',
    text: `${formatNodes(together)} have the same host: they fail together${hasSurvivor ? standby : ', and no other node may become the leader'}`,
    cause: inLayout(together[1], 'postgres.announces'),
    symptoms: [{ ...LASTING_OUTAGE, when: ['host-lost'] }],
    rulesOut: hasSurvivor ? undefined : 'rto',
    fix: {
      edits: [
        byHand(
          'replace all but one of them by replicas on hosts of their own, also in each pg_hba and proxy; remove an old node once its successor streams',
        ),
      ],
      preconditions: [
        requirement('The addresses in the files are right, and the node that you remove is not the leader.'),
      ],
      cost: 'It takes another host, and a copy of all data.',
    },
  };
});
