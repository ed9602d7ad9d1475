import type { Change } from '../../cluster/topology/changes.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Objectives } from '../../verdict/rules/rule.js';
import { describeSubjects } from './assumptions.js';
import type { ObjectiveName, Untested } from './drills/define-drill.js';
import type { Input } from './input.js';
import type { AuditResult } from './result.js';
import { addressLeftOut } from './without-address.js';

/** What an audit does not run as the user has it. An objective is met only on what was run. */

/** The way decides which node gets the writes, but not whether the nodes form one cluster. */
const RESTING_ON: Readonly<Record<Untested['part'], readonly ObjectiveName[]>> = {
  way: ['rto', 'rpo', 'one-primary'],
  dcs: ['rto', 'rpo', 'one-primary', 'integrity'],
  settings: ['rpo'],
};

/** The stack files of releases up to 0.8 have no `replaces`, so their own words are all that tells. */
const EARLIER_WAY = /^assumed: (it moves at once; the twin has none|the file's script, agent or tcp-check finds)/;

const NO_SETTINGS: Untested = {
  part: 'settings',
  reason:
    'The files have no dynamic configuration, so whether commits wait for a standby is unknown. Give --show-config FILE.',
};

export function untestedOf({ stack, imported, whyNoAddress }: Input, { rpoMs }: Objectives): Untested[] {
  if (stack.project) return [];
  const partOf = ({ replaces, why }: Change): Change['replaces'] =>
    replaces ?? (EARLIER_WAY.test(why) ? 'way' : undefined);
  const changes = [...(stack.changes ?? []), ...(whyNoAddress === undefined ? [] : [addressLeftOut(whyNoAddress)])];
  const replaced = (['way', 'dcs'] as const).flatMap((part): Untested[] => {
    const own = changes.filter((change) => partOf(change) === part);
    const reason = `Not tested: ${describeSubjects(own)}. \`patroni-chaos drill\` tests it on your cluster.`;
    return own.length > 0 ? [{ part, reason }] : [];
  });
  const { dynamic, nodes, haproxy } = imported?.read ?? {};
  // Without any file, Patroni's defaults are what is audited.
  const lacksSettings = dynamic?.keys.length === 0 && (!!nodes?.size || !!haproxy);
  return [...(lacksSettings && rpoMs !== undefined ? [NO_SETTINGS] : []), ...replaced];
}

/** The first part that keeps an objective from being met. */
export function untestedFor(objective: ObjectiveName, untested: readonly Untested[] = []): Untested | undefined {
  return untested.find(({ part }) => RESTING_ON[part].includes(objective));
}

/** The way of the load, where the user has given neither a proxy nor an address. */
export function assumedWayOf({ stack, imported }: Input): AuditResult['assumedWay'] {
  const { movers, proxies, poolers } = wayOf(stack);
  if (stack.programs) return [movers, proxies, poolers].flat().length === 0 ? 'hosts' : undefined;
  const isImported = imported !== undefined || stack.layout !== undefined;
  return isImported && proxies.length === 0 ? 'haproxy' : undefined;
}
