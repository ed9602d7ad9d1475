import { Cleanup } from '../../core/cleanup.js';
import { fixedSettings } from '../../cluster/components/patroni/dynamic-settings.js';
import type { SaveLog } from '../../targets/stack/save-logs.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { startStack, type RunningStack, type StartOptions } from './start-stack.js';
import type { RunOutcome } from '../run.js';
import { roleChanges } from '../../history/site.js';

/** The stack that a run needs. */
export interface StackRequest {
  topology: Topology;
  settings: StackSettings;
  seed: number;
  /** The stack must not have been used by another run. */
  fresh?: boolean;
  /** Identifies the change that its first run makes to it. */
  change?: string;
  /** Ends the bring-up, in the place of the pool's own signal. */
  signal?: AbortSignal;
  /** The folder that gets the logs of a stack that does not come up. */
  saveLog?: SaveLog;
}

export interface SharedStack extends RunningStack {
  /** Whether an earlier run used it. If so, it has to be renewed, and still has the settings of that run. */
  used: boolean;
}

/** Owns the stack that consecutive runs share. Replaces it if the next run needs a different one. */
export class StackPool {
  private cleanup = new Cleanup();
  private running: (SharedStack & { key: string }) | null = null;
  private started = 0;

  constructor(
    private readonly options: Pick<StartOptions, 'engine' | 'images' | 'signal'>,
    /** Called with each resource of a stack that could not be released. */
    private readonly notify: (text: string) => void,
    private readonly start: (
      options: StartOptions & StackRequest,
      cleanup: Cleanup,
      removed: (left: string[]) => void,
    ) => Promise<RunningStack> = startStack,
  ) {}

  /** Number of the current stack, from 1. */
  get number(): number {
    return this.started;
  }

  get hasStack(): boolean {
    return this.running !== null;
  }

  /**
   * Returns the running stack if it fits the run, else a new one. @throws EnvironmentError when it does not come up.
   */
  async get(request: StackRequest): Promise<SharedStack> {
    const running = await this.ensure(request);
    const { cluster, journal, used } = running;
    running.used = true;
    return { cluster, journal, used };
  }

  /** As `get`, without marking the stack as used. */
  async ensure(request: StackRequest): Promise<SharedStack> {
    const key = stackKey(request) + (request.change ?? '');
    if (this.running?.key === key && !(request.fresh && this.running.used)) return this.running;
    await this.replace();
    this.started += 1;
    const options = { ...this.options, ...request, keep: false };
    const stack = await this.start(options, this.cleanup, (left) => this.reportNotReleased(left));
    this.running = { used: false, ...stack, key };
    return this.running;
  }

  /** Takes the running stack down and waits until it is gone. The next `get` brings up another. */
  async replace(): Promise<void> {
    await this.close();
    this.cleanup = new Cleanup();
  }

  async close(): Promise<void> {
    this.running = null;
    this.reportNotReleased(await this.cleanup.close());
  }

  private reportNotReleased(items: readonly string[]): void {
    for (const item of items) this.notify(`not released: ${item}`);
  }
}

/** Key of a stack. Requests with the same key can share one, if necessary after `reconfigure`. */
export function stackKey({ topology, settings }: Pick<StackRequest, 'topology' | 'settings'>): string {
  // Stacks with parts of their own have the name of their topology, and another compose file.
  return JSON.stringify([topology.composeFile, topology.scope, fixedSettings(settings)]);
}

/** Whether the stack can serve another run: no step changed it, all nodes came back, and nothing is left. */
export function isFit({ failure, events }: Pick<RunOutcome, 'failure' | 'events'>): boolean {
  if (roleChanges(events.filter((event) => event.kind === 'site')).length > 0) return false;
  const changes = events.filter((event) => event.kind === 'step').filter(({ effect }) => effect === 'change');
  // The scenario's own change is part of the stack's key.
  if (changes.some(({ name, missed }) => name !== 'change' || missed !== undefined)) return false;
  const recovered = events.findLast((event) => event.kind === 'waited' && event.what === 'recovered');
  const clean = events.every((event) => event.kind !== 'leftovers' || event.items.length === 0);
  return failure === null && clean && recovered?.kind === 'waited' && recovered.reached && !('without' in recovered);
}
