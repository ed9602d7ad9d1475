import { z } from 'zod';
import type { FaultTraits, ParameterProblem, TargetSituation } from './define-fault.js';
import { notPredicted } from './failure-mode.js';
import { durationOr } from '../../core/duration.js';
import { DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { isSite, SITES } from '../../cluster/components/sites.js';
import { oneOf } from '../../core/nearest.js';

/** What all faults have in common that take a file away from a PostgreSQL node, which goes on running. */
export const FILE_FAULT = {
  targets: ['patroni'],
  peers: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
} as const;

/** Their traits. A file that is away cannot be taken away again. */
export function fileFaultTraits(file: string): FaultTraits {
  return {
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: true,
    stackable: true,
    exclusiveKey: file,
    answer: null,
    failureMode: notPredicted,
  };
}

const RESTARTED: FaultTraits = {
  container: 'restarted',
  nodeSilent: true,
  takesNodeAway: true,
  canMoveLeader: true,
  healable: false,
  undoneInRunningNode: false,
  stackable: true,
  exclusiveKey: null,
  answer: null,
  failureMode: () => 'graceful',
};

/** What all faults have in common that restart the container of their target. */
export const RESTART = {
  parameters: z.strictObject({
    grace: durationOr('60s', 'How long the stop may take before the container is killed.'),
  }),
  peers: [],
  needs: [],
  waitsForStop: true,
  returnsFrom: 'heal' as const,
  traits: () => RESTARTED,
};

/** What all faults have in common that replace PostgreSQL on every node, and leave a new cluster behind. */
export const CLUSTER_UPGRADE = {
  parameters: z.strictObject({}),
  targets: ['patroni'] as const,
  peers: [],
  needs: [],
  waitsForStop: true,
  returnsFrom: 'injection' as const,
  erasesData: true as const,
  breaks: 'operation' as const,
};

/** Their traits. */
export function clusterUpgradeTraits(canMoveLeader: boolean): FaultTraits {
  return {
    container: 'runs',
    nodeSilent: true,
    takesNodeAway: true,
    canMoveLeader,
    healable: false,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    failureMode: () => null,
  };
}

/** What a step lacks that upgrades the PostgreSQL of a cluster. */
export function clusterUpgradeProblems(
  { target }: { target: string },
  { settings: { packages } }: TargetSituation,
): ParameterProblem[] {
  return [
    ...(packages?.postgresqlUpgrade === undefined
      ? [{ key: 'fault', message: 'expected stack.postgresqlUpgrade, the release to upgrade to, got none' }]
      : []),
    ...(target === 'leader'
      ? []
      : [{ key: 'target', message: `expected leader, whose data are upgraded, got ${target}` }]),
  ];
}

/** What all faults have in common that act on a node's own disk. */
export const ON_OWN_DISK = {
  targets: ['patroni', ...DCS_NAMES] as const,
  peers: [],
  addOns: { disks: true },
  waitsForStop: false,
  returnsFrom: 'heal' as const,
  breaks: 'target' as const,
};

/** The traits of a fault that makes its node wait for the disk. */
export const WAITS_FOR_DISK: FaultTraits = {
  container: 'runs',
  nodeSilent: true,
  takesNodeAway: false,
  canMoveLeader: true,
  healable: true,
  undoneInRunningNode: false,
  stackable: false,
  exclusiveKey: 'disk',
  answer: null,
  failureMode: notPredicted,
};

export type Role = NonNullable<FaultTraits['siteBecomes']>;

/** What the promotion and the demotion of a site have in common. */
export const SITE_OPERATION = {
  targets: 'any' as const,
  peers: [],
  needs: [],
  waitsForStop: true,
  returnsFrom: 'injection' as const,
  breaks: 'operation' as const,
  problems: ({ target }: { target: string }): ParameterProblem[] =>
    isSite(target) ? [] : [{ key: 'target', message: `expected ${oneOf([...SITES])}, got ${target}` }],
};

export function siteOperationTraits(siteBecomes: Role): FaultTraits {
  return {
    siteBecomes,
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: false,
    undoneInRunningNode: false,
    stackable: true,
    exclusiveKey: null,
    answer: null,
    failureMode: notPredicted,
  };
}
