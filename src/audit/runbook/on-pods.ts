import { formatList } from '../../core/words.js';
import type { Input } from '../../deployment/input/input.js';
import type { CombinedFixes } from '../patch/combine-fixes.js';
import { overwritesOf } from '../patch/live-values.js';
import { describeEdit, versionOf } from '../../deployment/input/places.js';
import type { Remedies, Runbook } from '../result.js';
import { findProject, isInCompose } from './compose-site.js';
import { listUnverified } from './unverified.js';

/**
 * An operator writes Patroni's files and its dynamic configuration anew, and a pod has no systemd. So a runbook for pods
 * says what to change, and has no command: ours would be undone, or would restart PostgreSQL in a paused cluster.
 * The same holds for containers on hosts, whose files are not where the programs have them.
 */

/** Zalando's operator drops such a setting from its resource, and leaves it alone in the DCS. */
const WITHOUT_FIELD = 'If it has no field for a dynamic setting, use `patronictl edit-config`.';

const ON_PODS = {
  where: 'in a pod',
  source: 'the resource that describes the cluster',
  remedy: `Set it in the resource of your operator, which overwrites changes made by hand. ${WITHOUT_FIELD}`,
  otherWay: 'Your operator has its own procedure, which may replace the pods and change the leader.',
  change: (edits: string) =>
    `Change that resource: ${edits}. ${WITHOUT_FIELD} Without an operator, use \`patronictl edit-config\` and the pods' template.`,
};

const ENCLOSED: typeof ON_PODS = {
  where: 'where Patroni runs',
  source: 'the dynamic configuration and of what creates the containers and their files',
  remedy: 'Set it with `patronictl edit-config`, or in what creates the containers and their files.',
  otherWay:
    'A container that is restarted or replaced stops its PostgreSQL: take the replicas first, then switch over.',
  change: (edits) =>
    `Change this with \`patronictl edit-config\`, or in what creates the containers and their files: ${edits}.`,
};

/** The words of a runbook without commands; undefined where it has commands. */
export function byHandOf(input: Input): typeof ON_PODS | undefined {
  const nodes = Object.values(input.stack.layout?.nodes ?? {});
  if (nodes.some(({ pod }) => pod)) return ON_PODS;
  return nodes.some(({ isEnclosed }) => isEnclosed) || (isInCompose(input) && !findProject(input))
    ? ENCLOSED
    : undefined;
}

export function runbookOnPods(
  input: Input,
  { edits, made }: Pick<CombinedFixes, 'edits' | 'made'>,
): Pick<Runbook, 'preconditions' | 'steps' | 'back'> & { remedies: Remedies } {
  const byHand = edits.map((edit) => describeEdit(input, edit));
  const remedies = { patchCommand: null, editConfig: null, byHand };
  if (edits.length === 0) return { preconditions: [], steps: [], back: [], remedies };
  const say = (...texts: string[]): Runbook['steps'] => texts.map((text) => ({ text, commands: [] }));
  const { where, source, otherWay, change } = byHandOf(input) ?? ON_PODS;
  const check = `Check with \`patronictl list\` ${where} that one member is the leader and all others stream.`;
  const settings = edits.filter(({ of }) => of === 'dynamic');
  const audited = overwritesOf(input, versionOf(input), settings).map(({ key, audited: value }) =>
    value === undefined ? `no \`${key}\`` : `\`${key}: ${JSON.stringify(value)}\``,
  );
  const losesData = Object.values(input.stack.layout?.nodes ?? {}).some(({ pod }) => pod?.losesData);
  return {
    preconditions: [
      ...(losesData ? ['The data is on persistent volumes by then. Until it is, replacing the pods erases it.'] : []),
      `${otherWay} That procedure is not rehearsed: a twin makes the change with patronictl, in containers.`,
    ],
    steps: say(
      check,
      ...listUnverified({ made }).map((text) => `Stop unless this holds. ${text}`),
      ...(audited.length === 0
        ? []
        : [`Stop, and audit again, unless \`patronictl show-config\` has ${formatList(audited)}.`]),
      `Keep a copy of ${source}, as it is now. Change only the named settings in it, and add to a list without replacing it.`,
      change(byHand.join('; ')),
      `Check with \`patronictl show-config\` that the values are in force. ${check}`,
    ),
    back: say(
      'Set only those settings to their values in the copy, and remove those that it lacks. Stop at one that has changed ' +
        'since. Do not apply the whole copy: that would undo later changes too.',
      check,
    ),
    remedies,
  };
}
