import { EnvironmentError, firstLine, messageOf, NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import type { FaultStage, RecordEvent } from '../../history/events.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { isSameRef } from '../../infra/remote/remote.js';
import type { FaultContext, Injection as InjectionOf, Proof, RunContext, Timing } from './fault.js';
import type { Journal } from './journal.js';
import { faultOf, traitsOf, type FaultParameters } from './registry.js';
import { seededRandom } from '../../core/random.js';
import { awakeAmong, excuseOf } from './optional.js';
import { dcsLeadersAmong, resolveTarget, type ResolveContext } from './resolve.js';
import { isDrawn, stepOfTarget, targetsIn } from './selectors.js';
import { undoKindOf } from './undo/registry.js';
import { dcsOf } from '../../cluster/components/dcs-registry.js';
import { prepareFault } from './prepare.js';
import type { StoredUndo, AnyUndoKind } from './undo/define-undo.js';
import { hitsSite } from './target-schema.js';
import type { EffectTarget } from './effect.js';

type Injection = InjectionOf<StoredUndo>;

/** A fault with the keys of its step that decide where it goes. */
type InjectedStep = FaultParameters & {
  id?: string | undefined;
  seed?: number | undefined;
  optional?: boolean | undefined;
};

type EndCheck = Pick<FaultStage, 'checkedMs' | 'lapse' | 'unchecked'>;

interface Beginning extends Timing {
  stepNumber: number | undefined;
  dcsLeaders: readonly StackNode[];
  onArmed: () => void;
}

interface Active {
  /** Id of the step in the scenario, for `heal: <id>`. */
  stepId: string | null;
  injection: Injection;
  journalEntry: number;
  /** The injection itself. It goes on after it has missed its deadline. */
  work: Promise<unknown>;
  /** The heal has begun. The fault must not be injected again. */
  isEnding: boolean;
  isHealable: boolean;
  /** It has taken effect, and no other step on its node can have ended it since. */
  mustLast: boolean;
  /** It consists of rules of its own, which are inserted again after a start. No other step ends it. */
  hasOwnRules: boolean;
  /** Its node is off until the heal, and cannot be asked about other faults. */
  isPowerOff: boolean;
  endCheck?: EndCheck;
  /** When its undo was over, while the answer of its program is still awaited. */
  undoneMs?: number;
  hasTimedOut?: true;
  stage: (
    stage: FaultStage['stage'],
    proof?: Partial<Proof> & EndCheck & Pick<FaultStage, 'isPassedOver' | 'isStillDown'>,
  ) => void;
}

/**
 * Drives faults through their life cycle and keeps the list of those in force:
 * journal the undo record → inject → prove it took effect → (hold) → prove it is still in force → heal →
 * prove it is gone → close the journal entry.
 */
export class Injector {
  private readonly active: Active[] = [];
  private readonly done: Injection[] = [];
  /** The nodes that each step with an id hit last, for `target: { step: <id> }`. */
  private readonly nodesOfSteps = new Map<string, StackNode[]>();
  /** The injections that were armed, and go on after their step. */
  private readonly armed: Promise<unknown>[] = [];
  private injections = 0;
  private tags = 0;
  private actions = 0;
  private mayBegin: Promise<void> | undefined;

  constructor(
    private readonly context: RunContext & ResolveContext & { target: EffectTarget },
    private readonly journal: Journal,
    private readonly record: RecordEvent,
    /** Awaited when the first fault is prepared, and nothing is changed yet. */
    private readonly beforeFirst?: () => Promise<void>,
  ) {}

  /** The nodes that have a fault in force. */
  get faultyNodes(): string[] {
    return this.active.flatMap(({ injection }) => nodesOf(injection).map(({ name }) => name));
  }

  /** Whether a fault is in force that only a heal ends, unlike a switchover or a restart. */
  get hasLastingFault(): boolean {
    return this.active.some(({ isHealable }) => isHealable);
  }

  /** Records of all injections that were healed. */
  get undone(): readonly StoredUndo[] {
    return this.done.map(recordOf);
  }

  /** Describes what healed faults have left in their nodes, such as rules and stopped processes. Should be empty. */
  async leftovers(): Promise<string[]> {
    const found: (string | null)[] = [];
    // One at a time: by default, sshd refuses an eleventh session on a connection (MaxSessions).
    for (const record of this.undone) found.push(await this.kindOf({ undo: record }).leftover(this.context, record));
    return found.filter((item) => item !== null);
  }

  /**
   * Injects on all nodes of the target at the same time. `number` is that of the step. `awaitMoment` is called
   * with those nodes when all is prepared, and the injection follows at once. `canWait`: each has `injectAt`.
   * @returns when its hold has begun, if that was before now.
   * @throws the first failure, once all injections are over.
   */
  async inject(
    step: InjectedStep,
    number?: number,
    awaitMoment?: (targets: readonly StackNode[], canWait: boolean) => Promise<Timing | undefined>,
  ): Promise<number | undefined> {
    const prepared = await this.prepare(step).catch((error: unknown) => {
      if (!step.optional || !(error instanceof EnvironmentError) || error.code !== 'TARGET_NOT_FOUND') throw error;
      this.remember(step.id, []);
      return [];
    });
    await this.awaitFirst();
    const hitsSeveral =
      ('wholeHost' in step && step.wholeHost === true) || hitsSite(step) || targetsIn(step.target).length > 1;
    const hit = prepared.filter(({ alsoHits }) => hitsSeveral || alsoHits).flatMap(nodesOf);
    const leaders = await dcsLeadersAmong(hit, this.context.cluster);
    const [targets, canWait] = [prepared.map(({ node }) => node), prepared.every(({ injectAt }) => injectAt)];
    const timing = prepared.length > 0 ? await awaitMoment?.(targets, canWait) : undefined;
    const beginning = { stepNumber: number, dcsLeaders: leaders, ...timing };
    const begin = (injection: Injection) =>
      this.untilArmed((onArmed) => this.begin(step, injection, { ...beginning, onArmed }));
    const results = await Promise.allSettled(prepared.map(begin));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure) throw failure.reason;
    const begun = results.flatMap((result) =>
      result.status === 'fulfilled' && result.value?.startsHold ? result.value.atMs : [],
    );
    return begun.length > 0 ? Math.max(...begun) : undefined;
  }

  /**
   * Undoes the faults of one step, or all, newest first on each node. Faults that stay in force and died with the
   * container are injected again once this heal has started their node.
   * @throws after all have been tried, if some could not be undone or injected again.
   */
  async heal(what: string): Promise<void> {
    const isChosen = ({ stepId, undoneMs }: Active): boolean =>
      undoneMs === undefined && (what === 'all' || stepId === what);
    const chosen = this.active.filter(isChosen).reverse();
    await Promise.allSettled(chosen.map(async ({ injection }) => injection.beforeHeal?.()));
    // All before the first undo, which may end another fault too.
    await Promise.all(chosen.map((active) => this.checkEnd(active)));
    for (const active of chosen) {
      active.isEnding = true;
      this.excuse([active.injection.node]);
    }
    const [starts, others] = partitioned(chosen, ({ injection }) => this.startsNode(injection));
    // A user's containers start one by one in the order of their addresses: the engine gives out the lowest free one, so
    // each keeps its own. Those of a test cluster have fixed addresses.
    let previous: Promise<unknown> = Promise.resolve();
    const startOf = new Map<string, Promise<unknown>>();
    const started = starts.sort(byAddress).map((active) => {
      const own = previous.catch(() => undefined).then(() => this.end(active));
      if (this.context.cluster.isUserProject) previous = own;
      startOf.set(active.injection.node.ref.id, own);
      return own.then(() => this.injectAgain(active.injection.node));
    });
    const lastOn = new Map<string, Promise<unknown>>();
    const ended = others.map((active) => {
      const { node } = active.injection;
      const start = this.kindOf(active.injection).order === 'in-running-node' ? startOf.get(node.ref.id) : undefined;
      const own = Promise.allSettled([start, lastOn.get(node.ref.id)]).then(() => this.end(active));
      lastOn.set(node.ref.id, own);
      return own;
    });
    const results = await Promise.allSettled([...ended, ...started]);
    // Only now: a Patroni answers only with its DCS, and a member of that only with a majority.
    const undone = this.active.filter(({ undoneMs }) => undoneMs !== undefined);
    const isLast = undone.length === this.active.length;
    results.push(...(await Promise.allSettled(undone.map((active) => this.confirm(active, isLast)))));
    const failures = results.flatMap((result) => (result.status === 'rejected' ? [messageOf(result.reason)] : []));
    if (failures.length === 0) return;
    throw new EnvironmentError(`could not heal: ${failures.join('; ')}`, {
      code: 'HEAL_FAILED',
      hint: `Run \`patroni-chaos heal\` to try again from the journal${this.context.docker ? ', or `patroni-chaos down` to remove the stack' : ''}.`,
    });
  }

  /** Resolves once the armed faults have taken effect. @throws as `inject`, for one that has not. */
  async awaitArmed(): Promise<void> {
    await Promise.all(this.armed.splice(0));
  }

  /** Resolves once the first fault, or another step that changes the cluster, may begin. */
  async awaitFirst(): Promise<void> {
    await (this.mayBegin ??= this.beforeFirst?.());
  }

  /** The nodes of a target. Later steps can refer to them by `stepId`. */
  async nodesOf(target: string, stepId?: string): Promise<StackNode[]> {
    const nodes = await this.resolve(target);
    this.remember(stepId, nodes);
    return nodes;
  }

  /** A step acts on these nodes. If it ends their faults, that is the scenario's doing, and no lapse. */
  excuse(nodes: readonly StackNode[]): void {
    for (const active of this.active)
      if (!active.hasOwnRules && nodes.some((node) => isOn(node, active.injection))) active.mustLast = false;
  }

  /** Makes `{ step: <id> }` stand for these nodes. */
  remember(stepId: string | undefined, nodes: StackNode[]): void {
    if (stepId !== undefined) this.nodesOfSteps.set(stepId, nodes);
  }

  private async prepare(step: InjectedStep): Promise<Injection[]> {
    const { seed, optional } = step;
    const context = {
      ...this.context,
      ...(seed !== undefined && { random: seededRandom(seed) }),
      ...(optional && { patienceMs: timeout('optionalTarget') }),
    };
    const resolve = (target: string): Promise<StackNode[]> => this.resolve(target, context);
    const named = await resolve(step.target);
    const targets = optional ? await awakeAmong(named, context) : named;
    this.remember(step.id, targets);
    // An operation may start what a fault has stopped, as the demotion of a site does.
    if (faultOf(step).breaks === 'operation') this.excuse(targets);
    // It sorts by time, and fits the name of a chain.
    const tag = (): string => `${String((this.actions += 1)).padStart(4, '0')}_${context.cluster.runId.slice(0, 8)}`;
    return targets.length === 0 ? [] : prepareFault(targets, step, { ...this.faultContext(), resolve }, tag);
  }

  private async resolve(target: string, context = this.context): Promise<StackNode[]> {
    const taken: StackNode[] = [];
    // Roles that draw a node come last, so that they draw another one.
    const targets = targetsIn(target).sort((a, b) => Number(isDrawn(a)) - Number(isDrawn(b)));
    for (const one of targets) taken.push(...(await this.resolveOne(one, { ...context, taken })));
    return [...new Set(taken)];
  }

  private async resolveOne(target: string, context: ResolveContext): Promise<StackNode[]> {
    const id = stepOfTarget(target);
    if (id === null) return resolveTarget(target, context);
    const nodes = this.nodesOfSteps.get(id) ?? [];
    if (nodes.length > 0) return nodes;
    throw new EnvironmentError(`step ${id} has not been applied to any node yet`, { code: 'TARGET_NOT_FOUND' });
  }

  private faultContext(): Omit<FaultContext, 'resolve'> {
    const { remoteOf, docker, cluster, target, clock, signal, connect, hasApplication = false } = this.context;
    return {
      remoteOf,
      docker,
      cluster,
      target,
      clock,
      signal,
      connect,
      hasApplication,
      listClientPorts: this.context.listClientPorts,
      dcs: () => dcsOf(cluster),
      newTag: () => this.newTag(),
    };
  }

  private newTag(): string {
    // The trailing letter keeps a search for the first tag from matching the tenth.
    return `patroni-chaos-${this.context.cluster.runId.slice(0, 8)}-${(this.tags += 1)}t`;
  }

  /** Ends with the injection, or as soon as that is armed. */
  private untilArmed(begin: (onArmed: () => void) => Promise<Proof | undefined>): Promise<Proof | undefined> {
    return new Promise((resolve, reject) => {
      const work = begin(() => {
        this.armed.push(work);
        resolve(undefined);
      });
      work.then(resolve, reject);
    });
  }

  private async begin(
    step: InjectedStep,
    injection: Injection,
    { stepNumber, dcsLeaders, dueMs, strikeMs, onArmed }: Beginning,
  ): Promise<Proof | undefined> {
    const numbered = nodesOf(injection).map((node) => ({ node, number: (this.injections += 1) }));
    const { record } = this;
    const { clock } = this.context;
    const stage: Active['stage'] = (name, seen = {}) => {
      const { atMs, uncertaintyMs, text, outcome, refusedMs, isPassedOver, isStillDown, checkedMs, lapse, unchecked } =
        seen;
      const t = atMs ?? clock.now();
      for (const { node, number } of numbered)
        record({
          kind: 'fault',
          t,
          unc: uncertaintyMs ?? 0,
          src: `fault:${step.fault}`,
          injection: number,
          fault: step.fault,
          ...('operation' in step && { operation: step.operation }),
          target: step.target,
          node: node.name,
          stage: name,
          ...(node === injection.node ? {} : { beside: injection.node.name }),
          ...(stepNumber === undefined ? {} : { step: stepNumber }),
          ...(dueMs !== undefined && { dueMs }),
          ...(text === undefined ? {} : { proof: text }),
          ...(outcome === undefined ? {} : { outcome }),
          ...(refusedMs !== undefined && { refusedMs }),
          ...(seen.withdraws && { withdraws: true }),
          ...(seen.isSilent && { isSilent: true }),
          ...(seen.lostAnswers && { lostAnswers: seen.lostAnswers }),
          ...(isPassedOver ? { isPassedOver } : {}),
          ...(isStillDown ? { isStillDown } : {}),
          ...(checkedMs === undefined ? {} : { checkedMs }),
          ...(lapse === undefined ? {} : { lapse }),
          ...(unchecked === undefined ? {} : { unchecked }),
          ...(dcsLeaders.includes(node) ? { leadsDcs: true as const } : {}),
        });
    };
    const journalEntry = this.journal.open(injection.undo);
    const active: Active = {
      stepId: step.id ?? null,
      injection,
      journalEntry,
      work: Promise.resolve(),
      isEnding: false,
      isHealable: traitsOf(step).healable,
      mustLast: false,
      isPowerOff: traitsOf(step).container === 'ended' && this.startsNode(injection),
      hasOwnRules: faultOf(step).breaks === 'network' && injection.again !== undefined,
      stage,
    };
    if (traitsOf(step).container !== 'runs') this.excuse([active.injection.node]);
    this.active.push(active);
    stage('journaled');
    stage('injecting');
    const isExcused = step.optional ? excuseOf(injection.node) : undefined;
    try {
      const asked = 'grace' in step ? step.grace.ms : 0;
      const grace = injection.slowMs ?? (faultOf(step).waitsForStop ? Math.max(timeout('gracefulStop'), asked) : 0);
      const armed = injection.arm?.().then(() => {
        const armedOn = { injection: numbered[0]?.number ?? 0, fault: step.fault, node: injection.node.name };
        record({ kind: 'fault-armed', t: clock.now(), unc: 0, src: `fault:${step.fault}`, ...armedOn });
        onArmed();
      });
      const inject = (): Promise<Proof> => (strikeMs && injection.injectAt?.(strikeMs)) || injection.inject();
      const work = armed ? armed.then(inject) : inject();
      active.work = work;
      const proof = await within(work, `${step.fault} on ${injection.node.name}`, timeout('faultEffective') + grace);
      stage('effective', proof);
      active.mustLast = traitsOf(step).healable;
      if (traitsOf(step).container === 'restarted') await this.injectAgain(injection.node);
      return proof;
    } catch (error) {
      if (!this.context.signal.aborted && (await isExcused?.(error))) {
        stage('failed', { text: messageOf(error), isPassedOver: true });
        // A part of it may be in force. The heal undoes that.
        delete injection.again;
        delete injection.followPeers;
        return undefined;
      }
      stage('failed', { text: messageOf(error) });
      const message = `${step.fault} on ${injection.node.name} did not take effect: ${messageOf(error)}`;
      // The user's own containers may lack what the fault needs.
      if (this.context.cluster.isUserProject) throw new NotPossibleError(message, { cause: error });
      throw new EnvironmentError(message, { code: 'FAULT_FAILED', cause: error });
    }
  }

  /** Finds out whether a fault is still in force. After Ctrl-C nothing delays the heal. */
  private async checkEnd(active: Active): Promise<void> {
    const { node, lapse } = active.injection;
    const { clock, signal } = this.context;
    if (!lapse || !active.mustLast || active.isEnding || signal.aborted) return;
    if (!active.isPowerOff && this.active.some((other) => other.isPowerOff && isOn(node, other.injection))) return;
    const checkedMs = clock.now();
    const found = await within(lapse(), `the check on ${node.name}`, timeout('answer')).then(
      (why): EndCheck => (why === null ? {} : { lapse: why }),
      (error: unknown): EndCheck => ({ unchecked: firstLine(messageOf(error)) }),
    );
    active.endCheck = { checkedMs, ...found };
  }

  /**
   * After the start of a node: injects again, oldest first, its faults that died with its container. Cuts on other
   * nodes follow it to its new address.
   */
  private async injectAgain(node: StackNode): Promise<void> {
    for (const active of this.active.filter(({ isEnding }) => !isEnding)) {
      const { injection, journalEntry } = active;
      const isOwn = isOn(node, injection);
      // An upgrade has replaced the container that the journal names.
      if (isOwn && !isSameRef(injection.undo.ref, node.ref)) this.journal.replace(journalEntry, recordOf(injection));
      const renew = isOwn ? injection.again : injection.followPeers;
      if (!renew) continue;
      try {
        // Several nodes may have started at once.
        const work = Promise.allSettled([active.work]).then(renew);
        active.work = work;
        const proof = await within(work, `the injection on ${injection.node.name}`, timeout('faultEffective'));
        if (proof) active.stage('reapplied', proof);
        if (isOwn) active.mustLast = true;
      } catch (error) {
        active.stage('failed', { text: `injected again: ${messageOf(error)}` });
        const what = `a fault on ${injection.node.name} is not active again after ${isOwn ? 'the node' : node.name} was started`;
        throw new Error(`${what}: ${messageOf(error)}`, { cause: error });
      }
    }
  }

  private async end(active: Active): Promise<void> {
    const { injection, stage } = active;
    stage('healing', active.endCheck);
    delete active.endCheck;
    try {
      // An injection that is still under way could take effect after its heal, and stay.
      const over = Promise.allSettled([active.work]);
      await within(over, `the injection on ${injection.node.name}`, timeout('injectionOver')).catch(() => undefined);
      const work = this.undo(active);
      const proof = await within(
        work,
        `the heal of ${injection.node.name}`,
        timeout('faultHealed') + (injection.slowMs ?? 0),
      );
      if (injection.afterHeal) active.undoneMs = this.context.clock.now();
      else this.close(active, { text: proof });
    } catch (error) {
      stage('failed', { text: `heal: ${messageOf(error)}` });
      throw error;
    }
  }

  /**
   * Records a heal once its program answers, dated at the undo, from which the rejoin counts. While other faults are in
   * force they may keep it from answering, so it is then left to the next heal.
   */
  private async confirm(active: Active, isLast: boolean): Promise<void> {
    const { injection, undoneMs: atMs = 0, stage } = active;
    // The clean-up heals once more after a failure or Ctrl-C.
    const isPatient = isLast && !active.hasTimedOut && !this.context.signal.aborted;
    try {
      const { isBack, text = '' } = (await injection.afterHeal?.(timeout(isPatient ? 'recovered' : 'answer'))) ?? {};
      this.close(active, { text, atMs, ...(!isBack && { isStillDown: true }) });
    } catch (error) {
      if (!isLast) return;
      active.hasTimedOut = true;
      delete active.undoneMs;
      stage('failed', { text: `heal: ${messageOf(error)}` });
      throw error;
    }
  }

  private close(active: Active, proof: Parameters<Active['stage']>[1]): void {
    if (!this.active.includes(active)) return;
    active.stage('healed', proof);
    this.journal.close(active.journalEntry);
    this.done.push(active.injection);
    this.active.splice(this.active.indexOf(active), 1);
  }

  /** Undoes one fault. A node that a later fault has ended is not started. */
  private async undo(active: Active): Promise<string> {
    const { node } = active.injection;
    const later = this.active.slice(this.active.indexOf(active) + 1);
    const isKeptDown = later.some(
      ({ injection, isEnding }) => !isEnding && isOn(node, injection) && this.startsNode(injection),
    );
    if (this.startsNode(active.injection) && isKeptDown) return 'it stays down: a later fault has ended it';
    return this.kindOf(active.injection).undo(this.context, recordOf(active.injection));
  }

  private kindOf({ undo: record }: Pick<Injection, 'undo'>): AnyUndoKind {
    return undoKindOf(record, this.context.target.undoKinds);
  }

  /** Whether the heal of an injection starts the node. */
  private startsNode(injection: Injection): boolean {
    return this.kindOf(injection).order === 'starts-node';
  }
}

/** The nodes that an injection hits, its own first. */
function nodesOf({ node, alsoHits = [] }: Injection): StackNode[] {
  return [node, ...alsoHits];
}

/** What to undo, in the container that the node has now: an upgrade may have replaced it. */
function recordOf({ undo: record, node }: Injection): StoredUndo {
  return { ...record, ref: node.ref };
}

/** Whether the injection was made on that node's container or host. */
function isOn(node: StackNode, injection: Injection): boolean {
  return isSameRef(injection.node.ref, node.ref);
}

function partitioned<T>(items: readonly T[], test: (item: T) => boolean): [T[], T[]] {
  return [items.filter(test), items.filter((item) => !test(item))];
}

function byAddress(a: Active, b: Active): number {
  // A node whose address was taken comes last, so that it does not take that of another one.
  const number = ({ injection: { node } }: Active) =>
    node.ip === '' ? Number.MAX_VALUE : node.ip.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  return number(a) - number(b);
}
