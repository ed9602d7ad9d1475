import type { OpenRemote } from '../infra/remote/remotes.js';
import { composeTarget } from './compose/target.js';
import { containersTarget } from './containers/target.js';
import { kubeTarget } from './kube/target.js';
import { dropTables } from './shared/drop-tables.js';
import type { Target } from './shared/target.js';
import { sshTarget } from './ssh/target.js';

/** The only list of the places where a user's cluster can run. Of two with one option, the more special comes first. */
export const TARGETS: readonly Target[] = [composeTarget, containersTarget, sshTarget, kubeTarget];

/** For journals, which may be of any target. */
export const UNDO_OF_TARGETS = [dropTables, ...TARGETS.flatMap(({ undoKinds }) => undoKinds)];
export const remoteOfAnyTarget: OpenRemote = (ref) => TARGETS.map(({ remoteOf }) => remoteOf?.(ref)).find(Boolean);
