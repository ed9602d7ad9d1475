import { EXECUTION, partOf, PLACE, SOURCE, STACK, TARGET } from './parts.js';
import type { Request, RequestOptions } from './request.js';

/** Sorts options into the parts of a request. `target` is the cluster that they name. */
export function sortOptions(options: RequestOptions, target?: Request['target']): Request {
  const source = { ...partOf(SOURCE, options), ...(!target && partOf(PLACE, options)) };
  const stack = partOf(STACK, options);
  const url = source.url !== undefined && URL.canParse(source.url) ? new URL(source.url).origin : undefined;
  const stored = { ...source, url, ...stack, ...(target && partOf(TARGET, options, 'stored')) };
  return { source, target, stack, execution: partOf(EXECUTION, options), stored };
}
