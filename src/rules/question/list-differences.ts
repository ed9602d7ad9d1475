import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { patroniSettingOf } from '../../cluster/components/patroni/dynamic-settings.js';
import { findFurtherPath, formatSetName, formatSetPair } from '../../cluster/components/patroni/further-settings.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { SETTING_NAMES, settingLabel } from '../../cluster/components/settings.js';
import { formatList } from '../../core/words.js';
import { requirement } from '../../deployment/fix.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { listLines } from '../../deployment/input/list-lines.js';
import { readSettings } from '../../scenario/file/adapt.js';
import type { FileDifferences, FileRemark, Override } from '../../scenario/file/files-say.js';
import type { Warning } from '../rule.js';
import { warningsOf } from '../weigh/configuration.js';
import { describeFix } from './describe-fix.js';
import type { Question } from './question.js';

const BY_SCENARIO = 'the scenario';
const WANTS_VALUE = requirement('Your hosts can carry that value, which the cluster has never run with.');

/** Returns where the values in force differ from those in the user's files. `read` is what was read of these. */
export async function findDifferences(question: Question, read: Partial<Input>): Promise<FileDifferences | undefined> {
  if (!read.stack) return undefined;
  const ofFiles = { ...read, stack: read.stack };
  const overrides = await listOverrides(question, ofFiles);
  const ignored = question.warnings.flatMap((warning) => listIgnored(warning, question));
  if (overrides.length + ignored.length === 0) return undefined;
  const listRules = (warnings: readonly Warning[]): string[] =>
    warnings.filter(({ isGuess }) => !isGuess).map(({ about }) => about);
  const own = overrides.length > 0 ? await warningsOf(ofFiles, question.standard.objectives) : question.warnings;
  const rulesOfOverrides = listRules(question.warnings).filter((rule) => !listRules(own).includes(rule));
  return { overrides, rulesOfOverrides, ignored };
}

/** Says which values of the files were not tested. A pass holds for the files only once they have those of the options. */
export function describeDifferences({ differences, warnings }: Question): FileRemark[] {
  const { overrides = [], ignored = [] } = differences ?? {};
  const pairs = overrides
    .filter(({ by }) => by !== BY_SCENARIO)
    .map(({ name, inForce }) => formatSetPair({ path: [name], value: inForce }));
  const step = 'Change them, and a running cluster with `patronictl edit-config`.';
  const unsaved: FileRemark = {
    text: `Your files as they are: they still lack ${formatList(pairs)}. ${step}`,
    isOfPass: true,
  };
  const unused: FileRemark = {
    text: `Your ${formatList(ignored.map(({ name }) => name.split('.').at(-1) ?? name))}, which Patroni does not apply.`,
    at: ignored.flatMap(({ at }) => at.slice(0, 1)),
    isOfPass: true,
  };
  const isAccepted = warnings.some((warning) => warning.ignored && warning.accepted !== undefined);
  return [...(pairs.length > 0 ? [unsaved] : []), ...(ignored.length > 0 && !isAccepted ? [unused] : [])];
}

async function listOverrides({ scenario }: Question, ofFiles: Input): Promise<Override[]> {
  const { stack, userOptions: { set = [] } = {} } = scenario;
  const [before, now] = await Promise.all([
    readSettings({ ...scenario, stack: ofFiles.stack }),
    readSettings(scenario),
  ]);
  const ofTable = SETTING_NAMES.map((row) => {
    const name = settingLabel(row);
    return { name, path: patroniSettingOf(name) && [name], written: before[row], inForce: now[row] };
  });
  const further = set.flatMap((pair) => {
    const [name = ''] = pair.split('=');
    const path = findFurtherPath(name);
    return path ? { name, path, written: readValue(ofFiles.stack, path), inForce: readValue(stack, path) } : [];
  });
  return [...ofTable, ...further]
    .filter(({ written, inForce }) => scalarText(written) !== scalarText(inForce))
    .flatMap(({ name, path, written, inForce }) => {
      const pair = set.find((one) => one.startsWith(`${name}=`));
      const mode = stack.replication && name.startsWith('synchronous_mode') && `--replication ${stack.replication}`;
      // A built-in scenario changes only what its fault needs, and the result says that.
      const by = pair ? `--set ${pair}` : mode || (!scenario.isBuiltIn && BY_SCENARIO);
      const at = path ? listLines(ofFiles, { of: 'dynamic', path }) : [];
      return by ? { name, written, inForce, at, by } : [];
    });
}

/** Returns the value of a setting, or the distinct ones that the nodes have as one text. */
function readValue({ patroni, postgresql, local = {} }: Stack, path: readonly string[]): string | boolean {
  const [section, ...below] = path;
  const shared = below[0] === 'parameters' ? postgresql?.[below[1] ?? ''] : valueAt(readDynamicConfig(patroni), path);
  const own = section === 'postgresql' ? Object.values(local).map((one) => valueAt(one, below) ?? shared) : [];
  const values = [...new Set([shared, ...own].map(scalarText))];
  return values.length === 1 && typeof shared === 'boolean' ? shared : values.join();
}

/** Each setting that belongs into the dynamic configuration, with the fix that moves it there. */
function listIgnored(warning: Warning, question: Question): FileDifferences['ignored'] {
  const { ignored = [], fix } = warning;
  return [...Map.groupBy(ignored, ({ move }) => formatSetName(move.path))].flatMap(([name, same]) => {
    const [first] = same;
    if (!first || !fix) return [];
    return {
      name,
      text: first.text,
      at: [...new Set(same.flatMap(({ setting }) => listLines(question.input, setting)))],
      fix: describeFix({ ...warning, fix: { ...fix, edits: [first.move], preconditions: [WANTS_VALUE] } }, question),
    };
  });
}
