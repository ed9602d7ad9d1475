import { identifyCluster } from '../input/identity.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { Edit } from '../../cluster/source/edit.js';
import type { Input } from '../../deployment/input/input.js';
import type { Remedies } from '../result.js';
import { describeLeftovers, editFiles } from './file-edits.js';
import { checkedEditConfig, overwritesOf } from './live-values.js';

/** The patch for the user's files, which is to be stored at `patchPath`, and what else makes these edits. */
export function remediesFor(
  input: Input,
  edits: readonly Edit[],
  { patchPath, version }: { patchPath: string; version: string },
): { remedies: Remedies; patch: string | null } {
  const { files, left } = editFiles(input, edits);
  const patch = input.imported?.source.hosts ? null : files.toPatch(input.folder);
  const settings = overwritesOf(
    input,
    version,
    edits.filter(({ of }) => of === 'dynamic'),
  );
  const remedies = {
    patchCommand:
      patch &&
      `patch --binary -p1 -d ${shellQuoted(shownPath(patch.directory))} < ${shellQuoted(shownPath(patchPath))}`,
    editConfig: settings.length === 0 ? null : checkedEditConfig(settings, identifyCluster(input)),
    byHand: describeLeftovers(input, left),
  };
  return { remedies, patch: patch?.text ?? null };
}
