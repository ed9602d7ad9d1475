import type { StackNode } from '../../cluster/components/cluster.js';
import type { ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import type { RunContext } from '../faults/fault.js';
import type { Injector } from '../faults/injector.js';
import type { Journal } from '../faults/journal.js';
import { undo, type UndoData, type UndoRecord } from '../faults/undo/registry.js';
import { UndoFailed } from '../faults/undo/users-undo.js';
import type { RecordEvent } from '../../history/events.js';
import type { LeadProblem, StepStage } from '../../history/step-stage.js';
import type { Surge, SurgeSize } from '../workload/surge.js';
import { allOf, type ActionTraits } from './define-step.js';
import type { CommandStep } from './command-step.js';
import type { ConfigureStep } from './kinds/configure.js';
import { runOnNode, type Commands } from './run-command.js';
import { runConfigure } from './run-configure.js';
import { maskMessage } from '../../core/secrets/mask.js';

const LABEL_LENGTH = 70;

/** The part of a run that actions get. */
export interface ActionContext extends RunContext {
  startSurge: (size: SurgeSize) => Surge;
  /** Returns a function that gives the lines which a node has logged from that time on, each once. */
  readLog: (node: string, sinceMs: number) => () => Promise<string[]>;
  /** Waits until the members have applied a change, and says what needs a restart. @throws if they have not. */
  awaitConfig: (members: readonly StackNode[], patch: ConfigPatch, timeoutMs: number) => Promise<string>;
  /** Hands the lead to a node unless it has it, and waits for a whole cluster. */
  tryLeader: (node: StackNode, timeoutMs: number) => Promise<LeadOutcome>;
  /** Those of the scenario's `change`. */
  operations: () => Promise<BoundOperation[]>;
}

export interface BoundOperation {
  label: string;
  carryOut: () => Promise<void>;
}

export interface LeadOutcome {
  outcome: string;
  problem?: LeadProblem;
}

/** What one step may use. */
export interface Action extends ActionContext {
  /** Those of its target; none without a target. */
  nodes: readonly StackNode[];
  /** When the last step began that did something to the cluster. */
  sinceMs: number;
  /** Records that the step begins, on a node or on the whole cluster. */
  begin: (node?: StackNode, label?: string) => Act;
  journal: (node: StackNode, data: UndoData) => Journaled;
  /** From now on the step's id stands for this node. */
  found: (node: StackNode) => void;
  runCommand: (step: CommandStep, commands: Commands, node: StackNode) => Promise<void>;
  configure: (step: ConfigureStep) => Promise<void>;
}

/** A step that has begun. */
export interface Act {
  /** Records its outcome. `missed`: what was expected instead. */
  end: (outcome: string, missed?: string, problem?: LeadProblem) => void;
  /** As `end`, for a command in the background that has failed before its heal. */
  endEarly: (outcome: string, missed?: string) => void;
  /** Says that we stop it now, so that its end counts as a heal. */
  noteStop: () => void;
  stopAtHeal: (stop: () => Promise<void>) => void;
  /** On disk when this returns. `settle` waits until the undo has had its effect. */
  undoAtHeal: (node: StackNode, data: UndoData, settle?: () => Promise<unknown>) => void;
}

/** An entry of the journal. Once it is closed, `undo` does nothing. */
interface Journaled {
  undo: () => Promise<string>;
  close: () => void;
}

interface Pending {
  id: string | undefined;
  end: () => Promise<void>;
}

/** Records the actions of a run, and keeps the list of what a heal has to stop and to undo. */
export class Actions {
  private readonly stops = new Set<Pending>();
  private readonly undos = new Set<Pending>();
  private count = 0;

  constructor(
    private readonly context: ActionContext,
    private readonly injector: Pick<Injector, 'heal' | 'nodesOf' | 'awaitFirst' | 'remember' | 'excuse'>,
    private readonly journal: Pick<Journal, 'open' | 'close'>,
    private readonly record: RecordEvent,
  ) {}

  /** Finds the target of a step. @throws as resolveTarget, and BaselineError before the first change. */
  async prepare(traits: ActionTraits, step: Pick<StepStage, 'name' | 'step'>, sinceMs: number): Promise<Action> {
    const nodes = traits.target === undefined ? [] : await this.injector.nodesOf(traits.target, traits.id);
    if (traits.findsNode) this.injector.remember(traits.id, []);
    if (traits.effect !== 'none') await this.injector.awaitFirst();
    if (traits.effect === 'change') this.injector.excuse(nodes);
    const action: Action = {
      ...this.context,
      nodes,
      sinceMs,
      begin: (node, label = traits.label) =>
        this.begin({ ...traits, label }, { ...step, ...(node ? { node: node.name } : {}) }),
      journal: (node, data) => this.open(node, data),
      found: (node) => this.injector.remember(traits.id, [node]),
      runCommand: (written, commands, node) => runOnNode(written, commands, node, action),
      configure: (written) => runConfigure(written, action),
    };
    return action;
  }

  /**
   * Heals one step, or all. Faults come first, since an undo needs its node. Then what runs in the background ends,
   * since it may hold a lock. Undos follow, newest first.
   * @throws EnvironmentError `HEAL_FAILED` after all have been tried.
   */
  async heal(what: string): Promise<void> {
    const faults = this.injector.heal(what);
    await Promise.allSettled([faults]);
    const failures: string[] = [];
    const chosen = (list: Set<Pending>): Pending[] => [...list].filter(({ id }) => what === 'all' || id === what);
    const end = (list: Set<Pending>, one: Pending): Promise<void> =>
      one.end().then(
        () => void list.delete(one),
        (error: unknown) => void failures.push(messageOf(error)),
      );
    await allOf(chosen(this.stops).map((one) => end(this.stops, one)));
    for (const one of chosen(this.undos).reverse()) await end(this.undos, one);
    await faults;
    if (failures.length === 0) return;
    throw new EnvironmentError(`could not undo a step: ${failures.join('; ')}`, {
      code: 'HEAL_FAILED',
      hint: 'An undo needs its node, so heal the faults there first. `patroni-chaos heal` tries again from the journal.',
    });
  }

  private begin({ id, label, effect, isHealable }: ActionTraits, step: Pick<StepStage, 'name' | 'step' | 'node'>): Act {
    const line = maskMessage(label).trim().replaceAll(/\s+/g, ' ');
    const short = line.length > LABEL_LENGTH ? `${line.slice(0, LABEL_LENGTH - 1)}…` : line;
    const known = { ...step, action: (this.count += 1), label: short, effect, unc: 0, src: `step:${step.name}` };
    const record = (
      stage: StepStage['stage'],
      outcome?: string,
      missed?: string,
      more?: Partial<Pick<StepStage, 'problem' | 'sinceMs' | 'diedEarly' | 'isHealable'>>,
    ): void => {
      const said = { ...(outcome === undefined ? {} : { outcome }), ...(missed === undefined ? {} : { missed }) };
      this.record({ kind: 'step', t: this.context.clock.now(), ...known, stage, ...said, ...more });
    };
    record('began', undefined, undefined, isHealable ? { isHealable } : {});
    let stopped: Pick<StepStage, 'sinceMs'> = {};
    const noteStop = (): void => void (stopped = { sinceMs: this.context.clock.now() });
    return {
      end: (outcome, missed, problem) => record('ended', outcome, missed, { ...stopped, ...(problem && { problem }) }),
      endEarly: (outcome, missed) => record('ended', outcome, missed, { ...stopped, diedEarly: true }),
      noteStop,
      stopAtHeal: (stop) => {
        const end = (): Promise<void> => {
          noteStop();
          return stop();
        };
        this.stops.add({ id, end });
      },
      undoAtHeal: (node, data, settle) => {
        const entry = this.open(node, data);
        const end = async (): Promise<void> => {
          const since = { sinceMs: this.context.clock.now() };
          try {
            const proof = await entry.undo();
            // The old values are stored. A node that does not come back with them is a matter of the recovery.
            await settle?.().catch(() => undefined);
            record('undone', proof, undefined, since);
          } catch (error) {
            if (!(error instanceof UndoFailed)) throw error;
            entry.close();
            record('undone', error.message, 'an undo that succeeds', since);
          }
        };
        this.undos.add({ id, end });
      },
    };
  }

  private open(node: StackNode, data: UndoData): Journaled {
    // An upgrade may replace the container.
    const current = (): UndoRecord => ({ ...data, ref: node.ref, node: node.name });
    let entry: number | null = this.journal.open(current());
    const close = (): void => {
      if (entry !== null) this.journal.close(entry);
      entry = null;
    };
    return {
      close,
      undo: async () => {
        const proof = entry === null ? '' : await undo(this.context, current());
        close();
        return proof;
      },
    };
  }
}
