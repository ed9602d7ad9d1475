import { passedBy } from '../../cluster/components/haproxy/health-check.js';
import { setCheck } from '../../cluster/source/edit.js';
import { requirement } from '../../deployment/fix.js';
import { deadUnder, fileRule } from '../rule.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const READS_ON_LEADER = getProcedure('reads-on-leader');

/** A port with one server, or for the synchronous standby, is meant for that node alone. */
export const singleReadReplica = fileRule(
  'single-read-replica',
  ({ ports, nodes: fileNodes }, { configuration: { nodes } }) => {
    const port = ports.find(({ use, check }) => use === 'read' && passedBy(check) === 'replicas');
    const [, query] = /^\S+ \/replica(\?\S*|)(?: |$)/.exec(port?.check ?? '') ?? [];
    if (!port || query === undefined || port.hasFallback || port.servers.length < 2) return undefined;
    const readable = nodes.filter(({ tags }) => !tags.noloadbalance);
    const fewestReplicas = readable.length - Number(readable.some(({ tags }) => !tags.nofailover));
    if (fewestReplicas > 1) return undefined;
    const onlyReplica = readable.length === 1 ? fileNodes.filter(({ name }) => name === readable[0]?.name) : [];
    return {
      title: 'Reads stay down when one node is lost',
      severity: 'outage',
      text: `the ${port.label} checks ${port.check}, which the leader fails: reads stay down while their only replica is down or is the leader`,
      deadRoutes: deadUnder(`HAProxy's ${port.label}`, onlyReplica),
      symptoms: [{ harm: 'read-outage' }, { harm: 'failed-check', check: 'read-outage', isExpected: false }],
      fix: {
        edits: [setCheck('read', port.check, `/read-only${query}`, port.isSent)],
        preconditions: [requirement(READS_ON_LEADER.needs)],
        cost:
          `${READS_ON_LEADER.costs} To use it only as a backup, keep the check, and ` +
          "send the port to the leader's backend with `use_backend` while `nbsrv` is 0.",
      },
    };
  },
);
