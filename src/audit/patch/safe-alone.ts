import type { Edit } from '../../cluster/source/edit.js';
import { isSafeAlone, type Fix } from '../../deployment/fix.js';
import type { Warning } from '../../rules/rule.js';
import type { Plan } from '../plan/plan.js';
import { combineFixes, listAdded, type CombinedFixes } from './combine-fixes.js';
import { editFiles } from './file-edits.js';

/** The part of a change that a user may make without its runbook. */
export interface SafePart {
  /** Those of the fixes whose preconditions are known to hold, and which together cause no warning. */
  edits: Edit[];
  /** Those for audit.patch, which also takes a fix only as a whole. */
  patched: Edit[];
  /** Why a fix of the runbook is not in audit.patch, by its rule. */
  withheld: ReadonlyMap<string, string>;
}

/** The fixes are combined anew, since one may rely on another that is withheld. `warnings` are those of `all`. */
export async function selectSafePart(
  { input, standard, warnings: before }: Plan,
  warnings: readonly Warning[],
  all: CombinedFixes,
): Promise<SafePart> {
  const narrow = async (from: CombinedFixes, refuse: (fix: Fix) => string | undefined): Promise<CombinedFixes> => {
    const addsWarning = listAdded(before, from.warnings).length > 0;
    if (!addsWarning && !from.made.some(({ fix }) => fix && refuse(fix))) return from;
    return combineFixes(input, standard.objectives, warnings, {
      refuse: ({ about, fix }) =>
        all.made.some((one) => one.about === about && one.fix) ? fix && refuse(fix) : 'the runbook does not make it',
      // A trade that another fix calls for does not come without that one.
      mayTrade: ({ about }) => all.made.some((one) => one.about === about && one.causedBy === undefined),
      addsNoWarning: true,
    });
  };
  const refuseUnsafe = (fix: Fix): string | undefined =>
    isSafeAlone(fix) ? undefined : 'what it needs has to be checked first';
  // Half of a fix can be worse than none, such as a health check over HTTP without its port.
  const refusePartial = ({ edits }: Fix): string | undefined => {
    const { files, left } = editFiles(input, edits);
    if (left.some(({ at }) => at)) return 'no patch can make all of it';
    return files.isAnchored() ? undefined : 'a patch could find its place only by lines that may hold a secret';
  };
  const safe = await narrow(all, refuseUnsafe);
  const hasPatch = !input.imported?.source.hosts && editFiles(input, safe.edits).files.changed().length > 0;
  const patched = hasPatch ? await narrow(safe, (fix) => refuseUnsafe(fix) ?? refusePartial(fix)) : safe;
  const withheld = all.made
    .filter(({ about, fix }) => fix && !patched.made.some((one) => one.about === about))
    .map(({ about }): [string, string] => [
      about,
      patched.leftOut.find(({ warning }) => warning.about === about)?.why ?? 'it goes with a fix that is not in it',
    ]);
  return { edits: safe.edits, patched: patched.edits, withheld: new Map(withheld) };
}
