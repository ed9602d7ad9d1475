import { didYouMean, oneOf } from '../../../core/nearest.js';
import { peersOf, traitsOf } from '../../faults/registry.js';
import { stepOfTarget, targetsIn } from '../../faults/selectors.js';
import type { FaultStep, Scenario } from '../schema.js';
import { isFault, isHealOf, stepsByTarget, waitsForFailover, type NumberedStep } from '../steps.js';
import type { Issue, StackContext } from './issue.js';
import { membersAt } from '../../../cluster/components/sites.js';
import type { ActionTraits } from '../../steps/define-step.js';
import { stepTraits } from '../../steps/registry.js';

/** An earlier fault or action. */
interface EarlierStep {
  step: Pick<ActionTraits, 'id' | 'target' | 'isHealable' | 'findsNode'>;
  index: number;
  path: NumberedStep['path'];
  isOpen: boolean;
}

/** A fault of an earlier step. */
interface EarlierFault {
  step: FaultStep;
  /** Index of its step, from 0. */
  index: number;
  path: NumberedStep['path'];
  /** Its target's current name: after a failover, the leader is the old leader. */
  target: string;
  isOpen: boolean;
}

/**
 * Steps that cannot follow the steps before them: heals of nothing, faults on a dead node, `old-leader` without a
 * failover.
 */
export function sequenceIssues({ steps }: Scenario, { topology }: StackContext): Issue[] {
  const replicas = membersAt(topology.services).length - 1;
  const earlier: EarlierFault[] = [];
  const named: EarlierStep[] = [];
  const all = stepsByTarget(steps);
  return all.flatMap((numbered, place) => {
    const { step, index, path } = numbered;
    const { heals, action, faults: [injected] = [] } = stepTraits(step);
    const own = injected ?? action;
    // The targets of a list share their path, and their id.
    const isLast = all[place + 1]?.path !== path;
    const others = named.filter((one) => one.path !== path);
    const found = [
      ...(heals === undefined ? [] : healIssues(heals, earlier, named)),
      ...(own ? nameIssues(own, injected ? peersOf(injected) : [], index, others) : []),
      ...faultIssues(
        numbered,
        earlier.filter((one) => one.path !== path),
        replicas,
      ),
      ...(action ? awayIssues(action, earlier) : []),
    ];
    for (const one of [...earlier, ...named]) if (isHealOf(step, one.step.id)) one.isOpen = false;
    if (injected) earlier.push({ step: injected, index, path, target: nameOf(injected.target, earlier), isOpen: true });
    if (own) named.push({ step: own, index, path, isOpen: !action || action.isHealable === true });
    if (isLast && waitsForFailover(step)) {
      for (const fault of earlier) if (fault.target === 'leader') fault.target = 'old-leader';
    }
    return found.map(({ key, message }) => ({ path: [...path, key], message }));
  });
}

interface KeyIssue {
  key: string;
  message: string;
}

function faultIssues(numbered: NumberedStep, earlier: readonly EarlierFault[], replicas: number): KeyIssue[] {
  if (!isFault(numbered)) return [];
  const { step, index } = numbered;
  const issues: KeyIssue[] = [];
  for (const { key, peers } of peersOf(step)) {
    if (peers !== step.target) continue;
    issues.push({ key, message: `expected others than the target, got ${peers} itself` });
  }
  const name = nameOf(step.target, earlier);
  const dead = earlier.filter((fault) => fault.isOpen && fault.target === 'any-replica' && ends(fault.step));
  const areReplicasLeft = dead.length < replicas && dead.every((fault) => fault.index < index);
  const clash = earlier.find(
    (fault) =>
      fault.isOpen &&
      fault.target === name &&
      // Of the replicas, one that is down is not drawn again.
      !(step.target === 'any-replica' && ends(fault.step) && areReplicasLeft) &&
      clashes(fault.step, step, fault.index === index),
  );
  if (clash) {
    const message = `expected a heal of step ${clash.index + 1} before ${step.target} is faulted again, got none`;
    issues.push({ key: 'target', message });
  }
  return issues;
}

/** The current name of a target. A reference to an earlier step becomes the target of that step. */
function nameOf(target: string, earlier: readonly EarlierFault[]): string {
  const id = stepOfTarget(target);
  return earlier.find(({ step }) => id !== null && step.id === id)?.target ?? target;
}

/** An action on a node that is dead or frozen. */
function awayIssues({ target, effect }: ActionTraits, earlier: readonly EarlierFault[]): KeyIssue[] {
  if (target === undefined || target === 'any-replica' || effect === 'none') return [];
  const away = earlier.find(
    ({ step, isOpen, target: hit }) =>
      isOpen && hit === nameOf(target, earlier) && (ends(step) || traitsOf(step).container === 'frozen'),
  );
  if (!away) return [];
  return [
    { key: 'target', message: `expected a node that runs, got ${target}, which step ${away.index + 1} has stopped` },
  ];
}

type Peers = ReturnType<typeof peersOf>;

/** An id that is taken, and targets that need an earlier step. */
function nameIssues(
  { id, target }: EarlierStep['step'],
  peers: Peers,
  index: number,
  earlier: readonly EarlierStep[],
): KeyIssue[] {
  const issues: KeyIssue[] = [];
  if (id !== undefined && (earlier.some(({ step }) => step.id === id) || id === 'all')) {
    issues.push({ key: 'id', message: `expected an id that no earlier step has, and not all, got ${id}` });
  }
  if (target !== undefined)
    issues.push(...referenceIssues([{ key: 'target', peers: target }, ...peers], index, earlier));
  if (target === 'old-leader' && earlier.length === 0) {
    const message = 'expected an earlier fault that makes another node the leader, got old-leader in the first one';
    issues.push({ key: 'target', message });
  }
  return issues;
}

/** Targets that refer to a step that does not exist, has no target, or does not begin earlier. */
function referenceIssues(named: Peers, index: number, earlier: readonly EarlierStep[]): KeyIssue[] {
  const withNode = earlier.filter(({ step }) => step.target !== undefined || step.findsNode);
  const ids = withNode.flatMap((one) => (one.index < index ? (one.step.id ?? []) : []));
  const single = named.flatMap(({ key, peers }) => targetsIn(peers).map((one) => ({ key, peers: one })));
  return single.flatMap(({ key, peers }) => {
    const id = stepOfTarget(peers);
    if (id === null || ids.includes(id)) return [];
    const known = ids.length > 0 ? ` (${oneOf(ids)})` : '';
    return [{ key, message: `expected the id of an earlier fault step${known}, got ${id}${didYouMean(id, ids)}` }];
  });
}

function healIssues(heal: string, earlier: readonly EarlierFault[], named: readonly EarlierStep[]): KeyIssue[] {
  const message = healIssue(heal, named) ?? undoneInDeadNode(heal, earlier) ?? endedByStart(heal, earlier);
  return message === undefined ? [] : [{ key: 'heal', message }];
}

function healIssue(heal: string, earlier: readonly EarlierStep[]): string | undefined {
  const open = earlier.filter(({ isOpen }) => isOpen);
  if (heal === 'all')
    return open.length > 0 ? undefined : 'expected a fault before it that is not healed yet, got none';
  if (open.some(({ step }) => step.id === heal)) return undefined;
  const ids = earlier.flatMap(({ step }) => step.id ?? []);
  if (earlier.some(({ step }) => step.id === heal && step.isHealable === false))
    return `expected a step with an undo or in the background, got ${heal}, which leaves nothing to heal`;
  if (ids.includes(heal)) return `expected all or the id of a fault that is not healed yet, got ${heal}, which is`;
  const known =
    ids.length > 0 ? `all or the id of an earlier step (${oneOf(ids)})` : 'all or the id of an earlier step';
  return `expected ${known}, got ${heal}${didYouMean(heal, ['all', ...ids])}`;
}

/** A heal of changes in a container's files while the container is dead: they can only be undone while it runs. */
function undoneInDeadNode(heal: string, earlier: readonly EarlierFault[]): string | undefined {
  const changed = earlier.find(({ step, isOpen }) => isOpen && step.id === heal && traitsOf(step).undoneInRunningNode);
  const death = earlier.find(({ step, isOpen, target }) => isOpen && ends(step) && target === changed?.target);
  if (!changed || !death || changed.step === death.step) return undefined;
  const why = `since ${changed.step.fault} is undone in a running node`;
  return `expected a heal of step ${death.index + 1} before or with that of ${heal}, ${why}, got none`;
}

/** A heal that starts a node, and so ends another fault there that counts as in force. */
function endedByStart(heal: string, earlier: readonly EarlierFault[]): string | undefined {
  const death = earlier.find(({ step, isOpen }) => isOpen && step.id === heal && ends(step));
  const ended = earlier.find(
    ({ step, isOpen, target }) => isOpen && target === death?.target && traitsOf(step).endsWithRestart,
  );
  if (!ended) return undefined;
  const also = `${ended.step.fault} of step ${ended.index + 1}`;
  return `expected all, since the start of the node also ends ${also}, got ${heal}`;
}

/** Whether the container is dead until the heal. */
function ends(step: FaultStep): boolean {
  return traitsOf(step).container === 'ended';
}

/**
 * Whether the later fault is impossible on a node while the earlier one is in force: a dead or frozen node takes no
 * fault, and no node the same fault twice. What dies with a container, such as the rules of a partition, is injected
 * again after its start. Where that is not possible, the container must not be restarted.
 */
function clashes(earlier: FaultStep, later: FaultStep, atOnce: boolean): boolean {
  const traits = traitsOf(earlier);
  if (traits.endsWithRestart && traitsOf(later).container === 'restarted') return true;
  const isSame = traits.exclusiveKey !== null && traits.exclusiveKey === traitsOf(later).exclusiveKey;
  if (earlier.fault === later.fault && isSame) return true;
  if (traits.stackable || (ends(earlier) && !atOnce && traitsOf(later).siteBecomes === 'standby')) return false;
  const stopsAll = (step: FaultStep) => ends(step) || traitsOf(step).container === 'frozen';
  return stopsAll(earlier) || (atOnce && stopsAll(later));
}
