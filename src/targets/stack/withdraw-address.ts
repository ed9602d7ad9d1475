import type { StackNode } from '../../cluster/components/cluster.js';
import { movingAddresses } from '../../cluster/components/vip/holders.js';
import { programsSchema } from '../../cluster/topology/programs/program.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import { execute } from '../../infra/remote/remote.js';
import type { FaultContext, Injection, Proof } from '../../scenario/faults/fault.js';
import { listOtherAddresses, removeOtherAddresses } from '../../scenario/faults/switch-off.js';
import { findKey } from '../../core/node-names.js';

const STOP_MS = 10_000;

/**
 * The cut of a twin's host, which then gives up its virtual IPs until the heal, as a user's host does in a drill. A
 * keepalived that hears no peer announces the address by ARP, which no packet rule stops: the load would follow it to
 * a host that has no network. It is stopped after the cut, so its peers hear no farewell.
 */
export function withdrawingAddresses(
  filter: (silenced?: string[]) => Injection,
  node: StackNode,
  context: FaultContext,
): Injection {
  const programs = programsSchema.parse(context.cluster.topology.twin?.programs?.[findKey(node)] ?? []);
  const services = wayOf({ programs }).movers.map(({ program }) => `/run/service/${program}`);
  if (services.length === 0) return filter();
  const cut = filter(movingAddresses(context.cluster).map(({ address }) => address));
  const { undo, again } = cut;
  if (undo.undo !== 'delete-rules') throw new Error(`a cut with the undo ${undo.undo}`);
  const each = (option: string): string => services.map((service) => `s6-svc ${option} ${service}`).join(' && ');
  const [held, remove] = [listOtherAddresses(node.ip), removeOtherAddresses(node.ip)];
  // A container that has just started may have no supervisor yet.
  const script = `for try in $(seq 50); do ${each('-d')} && break; sleep 0.1; done
${remove}; s6-svwait -d -t ${STOP_MS} ${services.join(' ')} || exit; ${remove}; ! ${held}`;
  const withdraw = async (proof: Proof): Promise<Proof> => {
    await execute(context.remoteOf(node.ref), ['sh', '-c', script]);
    return { ...proof, text: `${proof.text}; it has no virtual IP until the heal` };
  };
  return {
    ...cut,
    undo: { ...undo, resume: ['sh', '-c', each('-u')] },
    inject: () => cut.inject().then(withdraw),
    ...(again && { again: () => again().then(withdraw) }),
  };
}
