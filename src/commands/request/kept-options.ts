import { existsSync } from 'node:fs';
import { formatSetName } from '../../cluster/components/patroni/further-settings.js';
import { withoutReplication } from '../../cluster/topology/replication.js';
import { UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { findKeptStack, type KeptOptions } from '../../run/stack/kept-stack.js';
import type { Choices } from '../../scenario/file/to-run.js';
import { maskOptions } from './mask-options.js';
import type { StackOptions } from './parts.js';
import { listSetPairs, parseSet } from './set-option.js';

type Given = StackOptions & Choices;

/**
 * Adds the options with which `up` started the cluster of that name, or else the only one. `upFor` is the scenario of
 * its `--for`.
 * @throws EnvironmentError as findKeptStack; UsageError as addKeptOptions
 */
export async function inheritOptions(
  given: Given,
  name: string | undefined,
  log?: (line: string) => void,
): Promise<{ options: Given; upFor: string | undefined }> {
  const { chosen = {}, options: typed, cluster } = await findKeptStack(await connectEngine(), name);
  // From here on, no message repeats a secret of those options.
  maskOptions(chosen);
  if (typed !== '') log?.(`attaching to ${cluster.composeProject}, which was started with ${typed}`);
  return { options: addKeptOptions(given, chosen), upFor: chosen.for };
}

/** An option or a setting that is given wins over that of `up`. @throws UsageError if a file of `up` is gone */
export function addKeptOptions(given: Given, kept: KeptOptions): Given {
  const { for: _scenario, config, stack, set = [], topology, ...others } = kept;
  const hasOwnFiles = (given.config ?? given.stack) !== undefined;
  const files = hasOwnFiles ? {} : { config: config?.map(requireFile), stack: stack && requireFile(stack) };
  const hasFiles = hasOwnFiles || (config ?? stack) !== undefined;
  const own = Object.entries(given).filter(([, value]) => value !== undefined);
  const taken = new Set([...own.map(([name]) => name), ...listSetPairs(given.set ?? []).map(nameSetting)]);
  const isOverruled = (name: string): boolean =>
    taken.has(name) || (taken.has('replication') && !(name in withoutReplication({ [name]: true })));
  // As a setting, the topology is in the command that repeats the run. Beside files it can be no setting.
  const pairs = [...listSetPairs(set), ...(topology === undefined || hasFiles ? [] : [`topology=${topology}`])];
  const allSet = [...pairs.filter((pair) => !isOverruled(nameSetting(pair))), ...(given.set ?? [])];
  const inherited = Object.entries({ ...others, ...files, topology: hasFiles ? topology : undefined }).filter(
    ([name, value]) => value !== undefined && !taken.has(name),
  );
  // Only --attach can repeat such a run.
  const needsAttach = inherited.some(([name]) => name === 'tls' || name === 'topology');
  return {
    ...Object.fromEntries([...inherited, ...own]),
    ...(needsAttach && { userOptions: { needsAttach } }),
    ...(allSet.length > 0 && { set: allSet }),
  };
}

/** The same for all spellings of a setting. */
function nameSetting(pair: string): string {
  const { dimensions, further } = parseSet([pair]);
  return [...dimensions.map(({ name }) => name), ...further.map(({ path }) => formatSetName(path))].join();
}

function requireFile(path: string): string {
  if (existsSync(path)) return shownPath(path);
  throw new UsageError(`the running cluster was started with --config ${path}, which is gone`, {
    code: 'FILE_MISSING',
    hint: 'Give its new place with --config, or start another cluster with `patroni-chaos up`.',
  });
}
