import { realpathSync } from 'node:fs';
import { readOriginal } from '../../core/secrets/originals.js';

/** Release 0.16 kept the whole scenario of a search's run among the secrets, and not only its masked values. */
export function readKeptScenario(directory: string): string | undefined {
  return readOriginal(realpathSync(directory));
}
