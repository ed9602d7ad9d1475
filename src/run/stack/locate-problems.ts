import { readFile } from 'node:fs/promises';
import { settingLabel } from '../../cluster/components/settings.js';
import { shownPath } from '../../core/shown-path.js';
import { YamlSource } from '../../core/yaml/source.js';
import { EnvironmentError } from '../../core/errors.js';
import { describeProblems, type ClusterProblem } from '../../history/no-cluster.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { NoClusterError } from '../../targets/stack/no-cluster.js';
import { findTypedKey } from '../../scenario/file/node-names.js';

/**
 * Returns the error with the user's file and line in each problem, where they are known. A stack that was imported has
 * its `places`. Any other stands in its own file, or in `scenarioFile`. A part that we supplied is our own error.
 */
export async function locateProblems(
  { noCluster }: NoClusterError,
  { places, file, layout, nodeNames = {} }: Pick<Scenario['stack'], 'places' | 'file' | 'layout' | 'nodeNames'>,
  scenarioFile?: string,
): Promise<NoClusterError | EnvironmentError> {
  const ours = noCluster.problems.filter((problem) => isOfOurPart(problem, layout));
  if (ours.length > 0 && ours.length === noCluster.problems.length)
    return new EnvironmentError(`a part that patroni-chaos supplied does not work: ${describeProblems(ours)}`, {
      code: 'SUPPLIED_PART',
      hint: 'Your files do not have that part, so they are not at fault. Please report this as a bug of patroni-chaos.',
    });
  const source = places ? undefined : await readSource(file ?? scenarioFile);
  const locate = (problem: ClusterProblem): string | undefined =>
    source
      ? findLine(source, file === undefined ? ['stack'] : [], {
          ...problem,
          node: findTypedKey(problem.node, nodeNames) ?? problem.node,
        })
      : places?.[problem.parameter ?? problem.setting ?? ''];
  const problems = noCluster.problems.map((problem) => {
    const at = locate(problem);
    return at === undefined ? problem : { ...problem, at };
  });
  return new NoClusterError({ ...noCluster, problems });
}

/** Whether a problem lies in a node's pg_hba or accounts, and the user's files have none. */
function isOfOurPart({ setting = '' }: ClusterProblem, layout: Scenario['stack']['layout']): boolean {
  const [section, node = '', service, key] = setting.split('.');
  if (!layout || section !== 'nodes' || service !== 'postgres') return false;
  const own = layout.nodes[node]?.postgres;
  if (key === 'accounts') return Object.values(layout.nodes).every(({ postgres }) => !postgres?.accounts);
  return key === 'hba' && !own?.hba;
}

async function readSource(file: string | undefined): Promise<YamlSource | undefined> {
  if (file === undefined) return undefined;
  const text = await readFile(file, 'utf8').catch(() => undefined);
  return text === undefined ? undefined : new YamlSource(file, text);
}

function findLine(source: YamlSource, toStack: string[], problem: ClusterProblem): string | undefined {
  const paths = listPaths(problem).map((path) => [...toStack, ...path]);
  const written = paths.find((path) => source.get(path) !== undefined);
  return written && `${shownPath(source.file)}:${source.atKey(written).line}`;
}

/** Where a stack can have the setting, in the order of precedence. */
function listPaths({ node, parameter, setting = '' }: ClusterProblem): string[][] {
  if (parameter !== undefined)
    return [
      ['local', node, 'recovery_conf', parameter],
      ['local', node, 'parameters', parameter],
      ['postgresql', parameter],
      ['patroni', 'postgresql', 'parameters', parameter],
    ];
  const path = setting.split('.');
  const [section, name = ''] = path;
  return section === 'settings' ? [path, [section, settingLabel(name)]] : [['layout', ...path]];
}
