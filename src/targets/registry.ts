import type { OpenRemote } from '../infra/remote/remotes.js';
import { composeTarget } from './compose/target.js';
import { containersTarget } from './containers/target.js';
import { kubeTarget } from './kube/target.js';
import { dropTables } from './shared/drop-tables.js';
import type { Target, TargetOptions } from './shared/target.js';
import { sshTarget } from './ssh/target.js';

/** The only list of the places where a user's cluster can run. Of two with one option, the more special comes first. */
export const TARGETS: readonly Target[] = [composeTarget, containersTarget, sshTarget, kubeTarget];

/** For journals, which may be of any target. */
export const UNDO_OF_TARGETS = [dropTables, ...TARGETS.flatMap(({ undoKinds }) => undoKinds)];
export const remoteOfAnyTarget: OpenRemote = (ref) => TARGETS.map(({ remoteOf }) => remoteOf?.(ref)).find(Boolean);

export function rowsFor(options: TargetOptions): Target[] {
  return TARGETS.filter(({ option }) => options[option] !== undefined);
}

export async function chooseRow(options: TargetOptions): Promise<Target> {
  for (const row of rowsFor(options)) if ((await row.recognises?.(options)) ?? true) return row;
  throw new Error('no target takes these options');
}
