import { relative } from 'node:path';
import { packageRoot } from '../../core/paths.js';
import { fileOfScenario } from '../../scenario/file/find.js';

/** A Markdown link from a page of docs/reference/ to a scenario's file. */
export function scenarioLink(name: string): string {
  return `[\`${name}\`](../../${relative(packageRoot(), fileOfScenario(name) ?? name)})`;
}
