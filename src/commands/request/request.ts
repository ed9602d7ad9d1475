import { namesPlace, refuseIdleOptions } from '../../targets/place.js';
import type { NamedTarget, TargetOptions } from '../../targets/shared/target.js';
import type { Execution, PlaceOptions, SourceOptions, StackOptions } from './parts.js';
import { partOf, TARGET } from './parts.js';
import { sortOptions } from './sort-options.js';

/** The options of a command line, or those that a directory has stored. */
export type RequestOptions = SourceOptions & TargetOptions & StackOptions & Execution;

/** What a command is asked to do. Its options are parsed into this once. */
export interface Request {
  /** What is only read. */
  source: SourceOptions & PlaceOptions;
  /** The user's cluster, which the runs break; undefined where they get stacks of our own. */
  target: NamedTarget | undefined;
  stack: StackOptions;
  execution: Execution;
  /** What `--resume` needs of it. It has no login. */
  stored: RequestOptions;
}

/** Loads the targets only if the options name a user's cluster. @throws UsageError as nameTarget */
export async function parseRequest(options: RequestOptions): Promise<Request> {
  if (!namesPlace(options)) {
    refuseIdleOptions(options, 'break');
    return sortOptions(options);
  }
  const [{ nameTarget }, { rowsFor }, { addDeadRoutes }] = await Promise.all([
    import('../../targets/name-target.js'),
    import('../../targets/registry.js'),
    import('./dead-routes.js'),
  ]);
  const target = nameTarget(partOf(TARGET, options), rowsFor(options));
  return sortOptions(options, target && addDeadRoutes(target, options));
}
