import { nameTarget } from '../../targets/name-target.js';
import type { NamedTarget, TargetOptions } from '../../targets/shared/target.js';
import type { Execution, PlaceOptions, SourceOptions, StackOptions } from './parts.js';
import { partOf, TARGET } from './parts.js';
import { addDeadRoutes } from './dead-routes.js';
import { sortOptions } from './sort-options.js';
import { rowsFor } from '../../targets/registry.js';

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

/** @throws UsageError as nameTarget */
export function parseRequest(options: RequestOptions): Request {
  const target = nameTarget(partOf(TARGET, options), rowsFor(options));
  return sortOptions(options, target && addDeadRoutes(target, options));
}
