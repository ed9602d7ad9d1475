import { listOf, valueAt, withValue } from '../../../cluster/components/patroni/node-config.js';
import { sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import type { Edit } from '../../../cluster/deployment/edit.js';
import type { Files } from '../../../cluster/deployment/files.js';
import type { Objectives, Warning } from '../../../verdict/rules/rule.js';
import { warningsOf } from '../configuration.js';
import type { Input } from '../input.js';
import { versionOf } from '../places.js';
import type { CombinedFixes } from './combine-fixes.js';
import { targetsOf } from './file-edits.js';
import { overwritesOf } from './live-values.js';

/**
 * The warnings of an audit after all edits. Fixes are combined by what Patroni would run. Here the rules also see the
 * files as they would be written, where a line that did no harm may now contradict a new value.
 */
export async function secondAudit(input: Input, objectives: Objectives, edits: readonly Edit[]): Promise<Warning[]> {
  const version = versionOf(input);
  const targets = edits.flatMap((edit) => targetsOf(input, edit, version));
  const patched = (written: Mapping, name: string): Mapping =>
    targets
      .filter(({ node }) => node === name)
      .reduce((before, { path, value, old }) => {
        const whole = typeof value === 'object' ? [...value, ...listOf(valueAt(before, path))] : value;
        return withValue(old ? without(before, old) : before, path, whole);
      }, written);
  const rewrite = (files: Files): Files => ({
    ...files,
    dynamic: overwritesOf(input, version, edits).reduce(
      (before, { key, wanted }) =>
        wanted === undefined ? without(before, key.split('.')) : withValue(before, key.split('.'), wanted),
      files.dynamic,
    ),
    nodes: files.nodes.map((node) => ({ ...node, written: node.written && patched(node.written, node.name) })),
  });
  const warnings = await warningsOf(input, objectives, edits, input.imported && rewrite);
  return warnings.filter(({ isGuess }) => !isGuess);
}

function without(config: Mapping, path: readonly string[]): Mapping {
  const parent = path.slice(0, -1);
  const rest = Object.fromEntries(
    Object.entries(sectionOf(valueAt(config, parent))).filter(([key]) => key !== path.at(-1)),
  );
  return parent.length === 0 ? rest : withValue(config, parent, rest);
}

/** A fix whose own warning outlasts the change says what remains. */
export function withShortfalls(made: CombinedFixes['made'], after: readonly Warning[]): CombinedFixes['made'] {
  return made.map((warning) => {
    const { fix, about } = warning;
    const left = after.find((one) => one.about === about);
    if (!fix || !left) return warning;
    const verdict =
      left.outageMs === undefined && !left.rulesOut ? 'It is not enough' : 'It does not reach the objective';
    return { ...warning, fix: { ...fix, cost: `${fix.cost} ${verdict}: after the runbook, ${left.text}.` } };
  });
}
