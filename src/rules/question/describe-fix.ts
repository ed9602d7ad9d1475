import { patroniSettingOf } from '../../cluster/components/patroni/dynamic-settings.js';
import { findFurtherPath, formatSetPair } from '../../cluster/components/patroni/further-settings.js';
import { changing, type Edit } from '../../cluster/source/edit.js';
import { formatList } from '../../core/words.js';
import { listTexts, type Precondition } from '../../deployment/fix.js';
import { enactmentOf, type Enactment } from '../../deployment/input/enactment.js';
import { labelOf } from '../../deployment/input/input.js';
import { nameSettingKey, type FilesSay, type FixAdvice } from '../../scenario/file/files-say.js';
import { formatBound } from '../../core/units.js';
import { checkFix } from '../../verdict/explain/check-fix.js';
import { DYNAMIC_SETTINGS } from '../../verdict/model/timer-changes.js';
import type { Warning } from '../rule.js';
import { describeAssumption } from '../weigh/assumptions.js';
import { listBlamedLines } from './blamed-lines.js';
import { describeEdits, locateDynamic } from './describe-edits.js';
import type { Question } from './question.js';
import { isOfTimers } from './reachable-rto.js';
import { listSettingLines } from './setting-lines.js';

/** Returns a warning's fix as the user carries it out: in every file, for a trial, and on the running cluster. */
export function describeFix(warning: Warning, question: Question): FixAdvice {
  const { about, fix, whyNoFix = '', restsOn } = warning;
  const manual = `docs/reference/rules.md#${about}`;
  const rtoMs = isOfTimers(warning) ? question.reachableRtoMs : undefined;
  const raise = rtoMs
    ? [`Raise your RTO to ${formatBound(rtoMs)}, since the outage can still take almost that long.`]
    : [];
  if (!fix) return { changes: [whyNoFix, ...raise], ...(rtoMs && { rtoMs }), manual };
  const { input, differences } = question;
  const { isNeeded, edits, notes, set: ofFiles } = checkFix({ rule: about, edits: changing(fix.edits) }, differences);
  if (!isNeeded) return { changes: notes, set: ofFiles, manual };
  // The question asks for that assumption.
  const preconditions = fix.preconditions.filter(({ text }) => !restsOn || text !== describeAssumption(restsOn));
  const listWith = (...states: Precondition['state'][]): string[] =>
    listTexts(preconditions.filter(({ state }) => states.includes(state)));
  const set = input.stack.project ? [] : fix.edits.flatMap(formatSetOption);
  return {
    changes: [
      ...describeEdits(
        edits.map((edit) => addLines(edit, edits, question)),
        listBlamedLines(warning, question),
        input,
      ),
      ...notes,
      ...raise,
    ],
    edits,
    ...(rtoMs && { rtoMs }),
    checkFirst: listWith('unverified', 'checked-by-steps'),
    caveats: listWith('caveat'),
    cost: fix.cost,
    set,
    ...(set.length < fix.edits.length && { needsEdit: true }),
    apply: [...new Set(edits.flatMap((edit) => describeEnactment(edit, edits, question)))],
    manual,
  };
}

/** The lines of the cause fit only one edit, so each of several steps by hand gets those of its own setting. */
function addLines(edit: Edit, all: readonly Edit[], question: Question): Edit {
  if (edit.of !== 'hand' || !edit.setting || all.length === 1) return edit;
  const lines = listSettingLines(question)[nameSettingKey(edit.setting)];
  return lines ? { ...edit, value: `${edit.value} (${formatList(lines)})` } : edit;
}

/** Returns what the judge needs to word a fix of Patroni's timers, whose values only the run can tell. */
export function describeTimers(question: Question): NonNullable<FilesSay['timers']> {
  const edit = { of: 'dynamic', path: ['ttl'], value: 0 } as const;
  const { place } = locateDynamic('ttl', question.input);
  const others = DYNAMIC_SETTINGS.map((name) => [name, locateDynamic(name, question.input)] as const).filter(
    ([name, one]) => one.key !== name || one.place !== place,
  );
  return {
    place,
    ...(others.length > 0 && { keys: Object.fromEntries(others) }),
    apply: describeEnactment(edit, [edit], question),
    dcsElectionMs: question.standard.configuration.dcsElectionMs,
  };
}

/** `--set` takes Patroni's dynamic settings. Those of HAProxy and etcd stay as the user's files have them. */
function formatSetOption(edit: Edit): string[] {
  if (edit.of !== 'dynamic') return [];
  const { path, value } = edit;
  const isTaken = patroniSettingOf(path.join('.')) ?? findFurtherPath(path.join('.'));
  return isTaken && typeof value !== 'object' ? [formatSetPair({ path, value })] : [];
}

/**
 * What puts an edit in force on a running cluster. It names the nodes of `all` edits that need the same step, so that
 * every reload comes before a restart. An edit by hand says that itself.
 */
function describeEnactment(edit: Edit, all: readonly Edit[], { input, standard }: Question): string[] {
  const { where, by } = enactmentOf(input, standard.configuration, edit);
  const alike = all.map((one) => enactmentOf(input, standard.configuration, one)).filter((one) => one.by === by);
  const nodes = [...new Set(alike.flatMap((one) => one.nodes))];
  const names = formatList(nodes.map((node) => labelOf(input, node)));
  const needsUnitReload = edit.of === 'unit' && edit.key !== 'enabled' && edit.key !== 'device';
  // patronictl calls each member at the address that it has announced, so it cannot be trusted to mend that API.
  const mendsApi = all.some((one) => one.of === 'node' && one.path[0] === 'restapi');
  const how = mendsApi ? 'a SIGHUP on each host: `patronictl reload` may not reach it yet' : '`patronictl reload`';
  const reload = `Reload Patroni on ${names} with ${how}.`;
  const steps: Record<Enactment['by'], string[]> = {
    nothing: [],
    resume: [],
    'reload-patroni': [reload],
    'restart-patroni': [`Restart Patroni on ${names} while the cluster is paused (\`patronictl pause\`).`],
    'restart-postgresql': [
      ...(nodes.length > 0 ? [reload] : []),
      "Then restart PostgreSQL, on the replicas first. The leader's restart stops writes.",
    ],
    'reload-haproxy': ['Reload HAProxy.'],
    'edit-unit': needsUnitReload ? ['Run `systemctl daemon-reload` on those hosts.'] : [],
  };
  if (where !== 'dynamic' || by === 'resume') return steps[by];
  const editConfig = input.imported?.deployment.patroni.bootstrapConfigs?.length
    ? 'Running clusters ignore bootstrap.dcs: use `patronictl edit-config`.'
    : 'Change a running cluster with `patronictl edit-config`.';
  return [editConfig, ...steps[by]];
}
