import { POOLER_NAMES, PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { ProgramName } from '../../cluster/topology/programs/program.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Configuration, Entrance } from '../../verdict/hazards/promises.js';
import type { Input } from './input.js';
import { listProgramsOnMachine, programsOnHostOf } from '../../cluster/topology/layout.js';
import { findProxyDowntimeMs } from '../../cluster/topology/twin/unit.js';

/** They give the address to the leader's host, whatever else runs there. */
const READ_THE_LEADER: readonly ProgramName[] = ['vip-manager'];

/** The user's own proxies that a twin's load reaches at the virtual IP, or else first. */
export function entranceOf({ stack, whyNoAddress }: Input): Entrance | undefined {
  const { movers, proxies, poolers, first, atAddress, upstream } = wayOf(stack);
  const program = movers.length > 0 ? atAddress : first;
  if (program === 'postgres' || stack.project || whyNoAddress !== undefined) return undefined;
  const isPooler = POOLER_NAMES.includes(program);
  const own = isPooler ? poolers : proxies;
  const count = own.length;
  if (movers.length === 0) return { program, count };
  // A pooler that serves only the node beside it is of use on the leader alone.
  const followsLeader =
    movers.some((one) => READ_THE_LEADER.includes(one.program)) || (isPooler && upstream === undefined);
  const isBesideNodes = own.some(({ host }) =>
    programsOnHostOf(host, stack.layout).some((one) => one.startsWith('patroni')),
  );
  return { program, count, address: followsLeader ? 'leader' : 'shared', isBesideNodes };
}

/** Returns the user's proxies on the way of the writes of which there is only one. */
export function listSingleProxies(input: Input): Configuration['singleProxies'] {
  const entrance = entranceOf(input);
  if (!entrance || entrance.address) return undefined;
  const { proxies, poolers } = wayOf(input.stack);
  const placed = { haproxy: proxies, pgbouncer: POOLER_NAMES.includes(entrance.program) ? poolers : [] };
  const { layout } = input.stack;
  return PROXY_NAMES.filter((program) => placed[program].length === 1).map((program) => {
    const restart = layout?.proxies?.[program];
    const beside = placed[program].flatMap(({ host }) => listProgramsOnMachine(host, layout));
    const nodes = beside.filter((one) => one.startsWith('patroni'));
    return { program, downMs: restart && findProxyDowntimeMs(restart), nodes };
  });
}
