import { spansSites } from '../../cluster/topology/layout-sites.js';
import { isPooler } from '../../cluster/topology/programs/program.js';
import type { AcceptanceEntry, Need } from '../../scenario/file/acceptance-schema.js';
import type { Standard } from '../weigh/standard.js';

/** A run writes no more WAL than this to reach a limit of lag. */
const MOST_LAG_BYTES = 256 * 1024 ** 2;

/** Each word of `acceptance.needs` in a scenario: what it is called, and whether a cluster has it. */
const NEEDS: Readonly<Record<Need, { what: string; isMet: (standard: Standard) => boolean }>> = {
  replica: { what: 'a replica', isMet: ({ configuration }) => configuration.nodes.length > 1 },
  'second-candidate': {
    what: 'two nodes that may become the leader',
    isMet: ({ configuration }) => configuration.nodes.filter(({ tags }) => !tags.nofailover).length > 1,
  },
  dcs: { what: 'a DCS within reach', isMet: ({ configuration }) => !!configuration.dcsMembers },
  'dcs-members': {
    what: 'a DCS of several members',
    isMet: ({ configuration }) => (configuration.dcsMembers ?? 0) > 1,
  },
  'small-dcs': {
    what: 'a DCS that does not survive the loss of a member',
    isMet: ({ promises }) => promises.dcsSurvivesMember === false,
  },
  haproxy: {
    what: 'HAProxy',
    isMet: ({ configuration: { entrance, proxy } }) =>
      !!entrance?.count && (!isPooler(entrance.program) || proxy !== undefined),
  },
  pgbouncer: {
    what: 'a PgBouncer to which applications connect',
    isMet: ({ configuration: { entrance } }) => !!entrance && isPooler(entrance.program),
  },
  'virtual-ip': {
    what: 'a virtual IP that several proxies share',
    isMet: ({ configuration: { entrance } }) => entrance?.address === 'shared' && entrance.count > 1,
  },
  'lag-limit': {
    what: 'a port for reads with a limit of lag, of at most 256 MB',
    isMet: ({ configuration, promises }) =>
      configuration.proxy !== undefined && (promises.readLagBytes ?? Infinity) <= MOST_LAG_BYTES,
  },
  sites: {
    what: 'nodes in several sites',
    isMet: ({ configuration: { sites } }) => !!sites && spansSites(sites.programs),
  },
  'logical-slot': { what: 'a logical slot', isMet: ({ configuration }) => configuration.consumerSlot !== undefined },
};

/** Returns the first thing that a failure needs and the cluster lacks; undefined if the failure applies. */
export function findUnmetNeed({ needs }: Pick<AcceptanceEntry, 'needs'>, standard: Standard): string | undefined {
  return needs.map((need) => NEEDS[need]).find(({ isMet }) => !isMet(standard))?.what;
}
