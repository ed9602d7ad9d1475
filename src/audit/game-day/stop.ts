import { isStreaming } from '../../cluster/state/kinds/routes.js';
import type { StateReading } from '../../cluster/state/reading.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { tellingCheck } from '../../verdict/checks/verdict.js';
import type { EarlyStop } from '../result.js';

/** The members that led or streamed at the start, and do neither at the end. */
export function listMembersDown(before: StateReading, after: StateReading): NonNullable<EarlyStop['membersDown']> {
  const answers = ({ members }: StateReading, member: string): boolean =>
    members.some(({ name, server }) => name === member && server !== undefined);
  const isUp = (state: StateReading, name: string): boolean =>
    isStreaming(state, name) || (state.dcs?.leader === name && answers(state, name));
  return before.members
    .filter(({ name }) => isUp(before, name) && !isUp(after, name))
    .map(({ name }) => ({ name, isRunning: answers(after, name) }));
}

/** The remedy of a run, if that is about a member which has not rejoined. */
export function findRejoinRemedy({ checks, remedy, interrupted }: RunResult): string | undefined {
  const name = tellingCheck('fail', checks)?.name;
  return !interrupted && name === 'rejoin' ? remedy : undefined;
}
