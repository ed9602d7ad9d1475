import { isDcs } from '../../cluster/components/dcs-models.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { UsageError } from '../../core/errors.js';
import { nameNode } from '../../core/node-names.js';
import type { PlacedRole } from '../../history/placement.js';
import { findPart } from '../../scenario/faults/selectors.js';
import { hitsSite } from '../../scenario/faults/target-schema.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { listFaults } from '../../scenario/file/steps.js';
import type { Campaign } from './campaign.js';
import type { PlannedCell } from './matrix.js';

/** The scenario with its roles in one place, and the share of all such failures that find them there. */
export interface Variant {
  scenario: Scenario;
  share: number;
}

type Configuration = Pick<PlannedCell, 'scenario' | 'topology' | 'settings'>;
type Service = Topology['services'][number];

/** Returns all places in which a worst case's failure can find the roles, the worst first. Others have only their own. */
export function listVariants(cell: Configuration): Variant[] {
  const { scenario } = cell;
  const worst = [{ scenario, share: 1 }];
  const parts = listFaults(scenario.steps).map(({ target }) => findPart(target));
  // The scenario is about the one host that has both leaders.
  const needsBothLeaders = parts.includes('dcs') && parts.includes('leader');
  if (!scenario.isWorstCase || scenario.stack.project || needsBothLeaders) return worst;
  const dimensions: ((one: Configuration) => Variant[])[] = [
    varyLeader,
    varyReplica,
    (one) => varyRole(one, 'dcsLeader'),
    (one) => varyRole(one, 'virtualIp'),
  ];
  return dimensions.reduce(
    (variants, vary) =>
      variants.flatMap((before) =>
        vary({ ...cell, scenario: before.scenario }).map((one) => ({ ...one, share: one.share * before.share })),
      ),
    worst,
  );
}

/**
 * Returns the index of the variant for each of the first rounds. Round 1 has the worst. Each later round has the one
 * that is furthest below its share, so that even a few rounds have their median in the largest group.
 */
export function allotVariants(variants: readonly Pick<Variant, 'share'>[], rounds: number): number[] {
  const counts = variants.map(() => 0);
  return Array.from({ length: rounds }, (_, done) => {
    const lacks = variants.map(({ share }, index) => share * (done + 1) - (counts[index] ?? 0));
    const index = done === 0 ? 0 : lacks.indexOf(Math.max(...lacks));
    counts[index] = (counts[index] ?? 0) + 1;
    return index;
  });
}

/** Refuses a baseline whose rounds were all the worst case, or all spared the host. @throws UsageError `BASELINE_OTHER` */
export function assertPlacedAlike({ variesPlacement }: Campaign, file: string): void {
  if (variesPlacement) return;
  throw new UsageError(`${file} is the baseline of an earlier release, whose rounds lost other programs and roles`, {
    code: 'BASELINE_OTHER',
    hint: 'Their outages cannot be compared. Save a new baseline, with --save-baseline FILE.',
  });
}

/** The worst case and its one alternative, unless either cannot happen. */
function split(worst: Scenario, share: number, other: Scenario): Variant[] {
  if (!(share > 0 && share < 1)) return [{ scenario: worst, share: 1 }];
  return [
    { scenario: worst, share },
    { scenario: other, share: 1 - share },
  ];
}

function varyLeader({ scenario }: Configuration): Variant[] {
  const { stack, otherLeaders = [] } = scenario;
  const others = otherLeaders.map((firstLeader) => ({ ...scenario, stack: { ...stack, firstLeader } }));
  return [scenario, ...others].map((one) => ({ scenario: one, share: 1 / (1 + others.length) }));
}

/** The list of failures says `any-replica`, and its worst case has chosen a synchronous standby. */
function varyReplica({ scenario, topology, settings }: Configuration): Variant[] {
  const nodes = topology.services.filter(({ role }) => role === 'patroni').length;
  const excluded = Object.values(scenario.stack.tags ?? {}).filter((tags) => readTags(tags).nosync).length;
  // With quorum commit, no standby is asynchronous.
  const synchronous =
    settings.synchronousMode === true ? Math.min(settings.synchronousNodeCount, nodes - 1 - excluded) : 0;
  const isChosen = (step: object): boolean => 'target' in step && step.target === 'commit-standby';
  if (!scenario.acceptance || !scenario.steps.some(isChosen)) return [{ scenario, share: 1 }];
  const steps = scenario.steps.map((step) => (isChosen(step) ? { ...step, target: 'async-standby' } : step));
  return split(scenario, synchronous / (nodes - 1), { ...scenario, steps, placement: undefined });
}

function varyRole({ scenario, topology }: Configuration, role: PlacedRole): Variant[] {
  const { placement } = scenario;
  if (!placement?.[role]) return [{ scenario, share: 1 }];
  const isOfSite = listFaults(scenario.steps).some(hitsSite);
  const locate = ({ name, host, zone }: Service): string => (isOfSite ? zone : undefined) ?? host ?? name;
  const carriers = listCarriers(role, topology);
  const pairs = listTargets(scenario, topology).flatMap((target) =>
    carriers.map((carrier) => (locate(carrier) === locate(target) ? 'same-host' : 'other-host')),
  );
  const share = pairs.filter((position) => position === placement[role]).length / pairs.length;
  const other = placement[role] === 'same-host' ? 'other-host' : 'same-host';
  return split(scenario, share, { ...scenario, placement: { ...placement, [role]: other } });
}

function listCarriers(role: PlacedRole, { services, routes }: Topology): Service[] {
  if (role === 'dcsLeader') return services.filter((service) => isDcs(service.role));
  const { service, standbys = [] } = Object.values(routes).find(({ vip }) => vip !== undefined) ?? {};
  return services.filter(({ name }) => name === service || standbys.includes(name));
}

/** The nodes that the target of the placement can stand for. */
function listTargets({ placement, stack }: Scenario, { services }: Topology): Service[] {
  if (placement?.target === 'dcs-endpoint') return services.filter(({ role }) => isDcs(role));
  const nodes = services.filter(({ role }) => role === 'patroni');
  if (stack.firstLeader === undefined) return nodes;
  const leader = nameNode(stack.firstLeader, stack.nodeNames);
  return nodes.filter(({ name }) => (name === leader) === (placement?.target === 'leader'));
}
