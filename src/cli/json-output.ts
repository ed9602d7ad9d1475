import { packageVersion } from '../core/paths.js';

/** What `--json` prints. A list stays a list, so each of its items carries the version. */
export function formatJson(document: unknown): string {
  return `${JSON.stringify(Array.isArray(document) ? document.map(withVersion) : withVersion(document), null, 2)}\n`;
}

/** The result of a run keeps its own version. */
function withVersion(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || 'harnessVersion' in value) return value;
  return { harnessVersion: packageVersion(), ...value };
}
