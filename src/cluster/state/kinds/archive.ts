import { consentName, primaryOf, type StateKind } from '../kind.js';
import { failingArchive } from '../wal-troubles.js';

/** A busy archiver is some seconds behind, and catches up before its server shuts down. */
const LONGEST_BACKLOG_MS = 60_000;

/** WAL that waits for the leader's archiver. A replica does not archive it, and the next leader takes it for archived. */
export const archive: StateKind = {
  name: 'archive',
  stakes: (state, { movesLead }) => {
    const primary = primaryOf(state);
    const [trouble] = primary && movesLead ? failingArchive(primary) : [];
    const isBehind = (primary?.archiver?.queue?.oldestAgoMs ?? 0) >= LONGEST_BACKLOG_MS;
    if (!trouble || (trouble.failedWal === null && !isBehind)) return [];
    const text = `The WAL archive of ${trouble.member} does not advance. If another member becomes the leader, the archive keeps a gap, and no backup can be restored past it.`;
    return [{ consent: consentName('archive', trouble.member), text, mayPass: true }];
  },
};
