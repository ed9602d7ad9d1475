import { awaitArchiver } from '../../cluster/state/await-archiver.js';
import { nameWait } from '../../core/open-waits.js';
import { primaryOf } from '../../cluster/state/kind.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { sleep } from '../../core/wait.js';
import { readMemberState } from '../../targets/shared/state.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { stamp, type RunState } from '../run-state.js';
import { hasGap } from '../../verdict/measure/writes/archive.js';

/**
 * Returns a function that records whether the leader of a user's cluster archives its WAL, unless that is known. Call
 * it while no fault is in force. It returns false if the run must end: another handover would leave a gap in the archive.
 */
export function followNewLeaders(run: RunState, project: FoundProject, before: StateReading): () => Promise<boolean> {
  const { clock, signal, view } = run;
  const first = primaryOf(before);
  const time = { now: () => clock.now(), sleep: (ms: number) => sleep(ms, signal) };
  let known = { leader: first?.name, mayGoOn: true };
  return async () => {
    const { leader } = view;
    if (leader === null || leader === known.leader || first?.archiver?.mode === 'off') return known.mayGoOn;
    const found = await nameWait({ what: `${leader} to archive its WAL` }, () =>
      awaitArchiver(() => readMemberState(project, leader, ['server', 'archiver']), time),
    );
    // Without the first reading, nothing says that this cluster has an archive.
    if (!found || (found.outcome === 'off' && !first?.archiver)) return known.mayGoOn;
    run.record({ kind: 'archiver-read', ...stamp(run, 'runner'), node: leader, ...found });
    known = { leader, mayGoOn: known.mayGoOn && !hasGap(found) };
    return known.mayGoOn;
  };
}
