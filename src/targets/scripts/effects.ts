import type { StackNode } from '../../cluster/components/cluster.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import { type HostAction, notOnHosts } from './action.js';
import { stopProgram, freezeProgram, keepProgramDown, crashPostgres, endProgram } from './programs.js';
import type { EffectOf, Effect } from '../../scenario/faults/effect.js';

/** Whether an effect hits only the node's own program. A Patroni stands for its whole host, except in a stop. */
export function hitsProgramAlone({ role }: StackNode, effect: Effect): boolean {
  if (effect.kind === 'signal' || effect.kind === 'stop') return true;
  return effect.kind !== 'cut' && role !== 'patroni' && !('wholeHost' in effect && effect.wholeHost);
}

/**
 * The scripts of an effect that hits one program, which a systemd unit runs. `programs` are all of the node's host.
 * @throws NotPossibleError with the reason.
 */
export function onProgram(node: StackNode, effect: Effect, programs: readonly RunningProgram[]): HostAction {
  if (effect.kind === 'signal') return signalScripts(effect, [node.program, ...programs]);
  const { program } = node;
  if (!program) throw notOnHosts(`the process of ${node.name} was not found`);
  if (effect.kind === 'stop' || effect.kind === 'restart') return stopProgram(program, effect.kind);
  return effect.kind === 'freeze' ? freezeProgram(program) : keepProgramDown(program);
}

function signalScripts({ process, signal }: EffectOf<'signal'>, programs: (RunningProgram | undefined)[]): HostAction {
  const program = programs.find((one) => one?.name === (process === 'postmaster' ? 'patroni' : process));
  if (!program) throw notOnHosts(`no signal goes to ${process} there`);
  if (program.virtualIps) throw notOnHosts(`a signal to ${process} could leave its virtual IP on two hosts`);
  if (process === 'postmaster') {
    if (signal === 'keep-down') throw notOnHosts('keeping PostgreSQL down would change its files');
    return signal === 'stop' ? freezeProgram(program, 'postmaster') : crashPostgres(program);
  }
  if (signal === 'stop') return freezeProgram(program);
  return signal === 'keep-down' ? keepProgramDown(program) : endProgram(program, signal === 'kill' ? 'KILL' : 'TERM');
}

/** Completes an action by those of the host's `programs` that systemd stops with it, and says so. */
export function withDependants(action: HostAction, programs: readonly RunningProgram[]): HostAction {
  const { hits = [], alsoStops = [] } = action;
  return {
    ...action,
    hits: [...hits, ...programs.filter(({ unit = '' }) => alsoStops.includes(unit))],
    notes: alsoStops.length > 0 ? [`${alsoStops.join(', ')} may stop with it, until the heal`] : [],
  };
}
