import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { identifyMachine } from '../../core/machine-identity.js';
import { stateDirectory } from '../../core/paths.js';
import { identify, isAlive } from '../../core/process-identity.js';

/** All our containers, networks and volumes carry these labels; `down` and the sweep find them by these alone. */
export const PROJECT_LABEL = 'patroni-chaos.project';
export const PROJECT = 'patroni-chaos';
export const RUN_LABEL = 'patroni-chaos.run';
export const ROLE_LABEL = 'patroni-chaos.role';
/** The role of a container with a real driver (clients/container.ts). */
export const CLIENT_ROLE = 'client';
/** On an image, and so on its containers: the name of a newer one that can replace it (compose/images/upgrade). */
export const NEWER_LABEL = 'patroni-chaos.newer';
/** Compose's own label, with the name of the project. */
export const COMPOSE_PROJECT = 'com.docker.compose.project';

/**
 * The owner of a run's resources, as its run label names it. A process that finds the resources later can tell whether
 * the owner is still alive, without a state file that would have to survive a kill -9.
 */
export interface RunOwner {
  /** Random, unique for each run. */
  id: string;
  host: string;
  pid: number;
  /**
   * Start time of the process in clock ticks since boot; detects a reused pid. 0 where the system does not report it.
   */
  startTicks: number;
  /** Left running on purpose (`up`, `--keep`). Only `down` of the same scope removes it. */
  kept: boolean;
  /** The scope of the process that kept it. Empty for a run, and for a stack that a release up to 0.15.0 kept in none. */
  scope: string;
}

export function newRunOwner(kept: boolean): RunOwner {
  const id = randomBytes(4).toString('hex');
  const startTicks = identify(process.pid)?.startTicks ?? 0;
  return { id, host: thisHost(), pid: process.pid, startTicks, kept, scope: kept ? ownScope() : '' };
}

/** The scope of this process: PATRONI_CHAOS_SCOPE, or else its user. `down` and `heal` leave other scopes alone. */
export function ownScope(): string {
  return namedScope() || `user-${process.getuid?.() ?? 0}`;
}

/**
 * PATRONI_CHAOS_SCOPE, which keeps apart the CI jobs of one user; empty without it.
 * @throws UsageError for a name that a label cannot hold.
 */
export function namedScope(): string {
  const scope = process.env['PATRONI_CHAOS_SCOPE'] ?? '';
  if (/^[a-z0-9-]{0,40}$/.test(scope)) return scope;
  throw new UsageError(`expected PATRONI_CHAOS_SCOPE of at most 40 of a-z, 0-9 and -, got ${scope}`);
}

/**
 * Why a clean-up leaves the resources and faults of a run alone, by its label; null: it may touch them. With `all` only
 * those of a run that is going on, not those of other scopes and hosts.
 */
export function reasonToLeave(run: string, { all }: { all: boolean }): string | null {
  const owner = parseRunLabel(run);
  const state = owner && ownerState(owner);
  if (state === 'alive') return 'its run is still going on';
  if (all) return null;
  if (owner === null) return `made by hand, or by another version${suggestAll('if it is yours')}`;
  if (isKeptElsewhere(owner)) {
    if (owner.scope === '') return `kept by an unknown user${suggestAll('if it is yours')}`;
    return `kept in the scope ${owner.scope} (PATRONI_CHAOS_SCOPE)`;
  }
  if (state === 'dead') return null;
  return `its run may still be going on, in a container or on another host${suggestAll('if it is not')}`;
}

/** A named scope says that the engine is shared, and --all would hit the stacks of all its users. */
function suggestAll(condition: string): string {
  return namedScope() === '' ? `; ${condition}, add --all` : '';
}

/** Whether another scope keeps this stack. */
export function isKeptElsewhere(owner: RunOwner | null): boolean {
  if (!owner?.kept) return false;
  return owner.scope === '' ? namedScope() !== '' || !hasOwnFiles(owner) : owner.scope !== ownScope();
}

/** A label without a scope names no user, but whoever kept the stack has its passwords. */
function hasOwnFiles({ id }: RunOwner): boolean {
  return existsSync(join(stateDirectory(), 'stacks', id));
}

/** The label's value: `1a2b3c4d.h9f8e7d6c.p1234.t5678`. A kept stack adds `.kept.in-<scope>`. */
export function runLabelOf(owner: RunOwner): string {
  const kept = owner.kept ? `.kept${owner.scope === '' ? '' : `.in-${owner.scope}`}` : '';
  return `${owner.id}.h${owner.host}.p${owner.pid}.t${owner.startTicks}${kept}`;
}

/** The owner named by a label; null for a value that no version of ours wrote. */
export function parseRunLabel(label: string): RunOwner | null {
  const match = /^([0-9a-f]{8})\.h([0-9a-f]{8})\.p(\d+)\.t(\d+)(\.kept(?:\.in-([a-z0-9-]+))?)?$/.exec(label);
  if (!match) return null;
  const [, id = '', host = '', pid = '', ticks = '', kept, scope = ''] = match;
  return { id, host, pid: Number(pid), startTicks: Number(ticks), kept: kept !== undefined, scope };
}

/** `alive`: its process runs. `unknown`: it belongs to another host, whose processes are not visible here. */
export function ownerState(owner: RunOwner): 'alive' | 'dead' | 'unknown' {
  if (owner.host !== thisHost()) return 'unknown';
  return isAlive(owner) ? 'alive' : 'dead';
}

/**
 * Where the processes are that this one can see. A container with the host's name has others. Workers of a Swarm get
 * the variable, since the next one on a node has to see that the last one is dead.
 */
function thisHost(): string {
  const place = process.env['PATRONI_CHAOS_HOST'] ?? `${identifyMachine()} ${processNamespace()}`;
  return createHash('sha256').update(place).digest('hex').slice(0, 8);
}

/** "pid:[4026531836]"; empty where there are none. */
function processNamespace(): string {
  try {
    return readlinkSync('/proc/self/ns/pid');
  } catch {
    return '';
  }
}
