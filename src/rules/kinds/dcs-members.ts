import { listMachines, listProgramsOnMachine } from '../../cluster/topology/layout.js';
import { formatList } from '../../core/words.js';
import { formatNodes, nameOf } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout, type FileNode } from '../../deployment/files.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import { plural } from '../../core/units.js';
import { LASTING_OUTAGE, rule, type Symptom, fileRule } from '../rule.js';
import { DCS_WAY_RULES, LIST_ALL } from './dcs-way.js';

const MEMBER_LOST: Symptom = {
  harm: 'outage',
  when: ['dcs-member-gone'],
  lastsUntilHeal: true,
};

const HOST_LOST: Symptom = { ...LASTING_OUTAGE, when: ['host-lost'] };

function changeMembers(remedy: string): Fix {
  return {
    edits: [byHand(`${remedy}, one member at a time, and list them all in each node's file`)],
    preconditions: [
      requirement('All members of the DCS are healthy, and you have a snapshot of it.'),
      requirement('Patroni is paused meanwhile, so that the leader stays if the DCS loses its majority.'),
    ],
    cost: 'Each member needs a host of its own. There is no failover until you resume Patroni.',
  };
}

const smallDcs = rule('small-dcs', ({ configuration: { dcsMembers = 0, isDcsOfPods }, promises, files }) => {
  if (promises.dcsSurvivesMember !== false || isDcsOfPods) return undefined;
  const sharesHost = listMachines(files?.layout)
    .flat()
    .some((program) => program.startsWith('dcs'));
  const diesWithLeader = files?.nodes.some(
    ({ name, mayLead }) => mayLead && listProgramsOnMachine(name, files.layout).some((one) => one.startsWith('dcs')),
  );
  return {
    title: 'The DCS does not survive the loss of one member',
    severity: 'no-failover',
    text: `the DCS has ${plural(dcsMembers, 'member')}, as far as the files tell: it loses its majority with any of them, and then there is no failover`,
    cause: { of: 'dcs-members' },
    symptoms: sharesHost ? [MEMBER_LOST, HOST_LOST] : [MEMBER_LOST],
    rulesOut: diesWithLeader && files?.deployment.etcd.isCounted ? 'rto' : undefined,
    // Otherwise only the nodes' lists of addresses tell the members.
    reads: files?.deployment.etcd.isCounted ? ['etcd', 'consul', 'zookeeper'] : undefined,
    fix: changeMembers('grow the DCS to 3 members'),
  };
});

const evenDcs = fileRule('even-dcs', (_files, { configuration: { dcsMembers = 0 } }) => {
  if (dcsMembers < 4 || dcsMembers % 2 === 1) return undefined;
  return {
    title: 'The DCS has an even number of members',
    severity: 'advice',
    text: `the DCS has ${dcsMembers} members: it survives no more failures than ${dcsMembers - 1} would, and no half of it has a majority`,
    cause: { of: 'dcs-members' },
    fix: changeMembers(`give the DCS ${dcsMembers - 1} or ${dcsMembers + 1} members`),
  };
});

const dcsOnOneHost = fileRule('dcs-on-one-host', (files, { configuration: { dcsMembers = 0 } }) => {
  const countOf = (programs: readonly string[]): number => programs.filter((one) => one.startsWith('dcs')).length;
  const host = listMachines(files.layout).find((programs) => countOf(programs) >= Math.max(2, dcsMembers / 2));
  if (!host) return undefined;
  return {
    title: 'The DCS loses its majority with one host',
    severity: 'no-failover',
    text: `${countOf(host)} of the ${dcsMembers} members of the DCS run on ${nameOf(files, host[0] ?? '')}: it loses its majority with that host, and then there is no failover`,
    cause: { of: 'dcs-members' },
    symptoms: [MEMBER_LOST, HOST_LOST],
    rulesOut: files.nodes.some(({ name, mayLead }) => mayLead && host.includes(name)) ? 'rto' : undefined,
    fix: changeMembers('move the members of the DCS to separate hosts'),
  };
});

/** A member on the node's own host is a usual choice, and they fail together. */
const oneDcsAddress = fileRule('one-dcs-address', (files, { promises }) => {
  const isBeside = ({ name, dcs }: FileNode): boolean | undefined =>
    listMachines(files.layout).some((programs) => programs.includes(name) && programs.includes(dcs?.[0]?.host ?? ''));
  const nodes = files.nodes.filter((node) => node.dcs?.length === 1 && !isBeside(node));
  if (!nodes[0] || promises.dcsSurvivesMember === false) return undefined;
  const address = formatList(nodes.map(({ dcs }) => nameOf(files, dcs?.[0]?.host ?? '')));
  const alone = files.deployment.dcsSize === undefined ? 'either the DCS has only this member, or ' : '';
  return {
    title: 'Patroni knows only one address of the DCS',
    severity: 'outage',
    text: `${address} is the only address of the DCS on ${formatNodes(nodes)}: unless it is a load balancer, ${alone}Patroni cannot start while this member is down`,
    cause: inLayout(nodes[0], 'dcs'),
    symptoms: [MEMBER_LOST],
    fix: LIST_ALL,
  };
});

export const DCS_RULES = [smallDcs, dcsOnOneHost, ...DCS_WAY_RULES, oneDcsAddress, evenDcs];
