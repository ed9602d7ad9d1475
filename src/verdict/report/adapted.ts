import type { RunResult } from '../judge/run-result.js';
import type { Section } from './document/model.js';

/** How the scenario was fitted to the user's cluster. */
export function adaptedSection({ adapted = [] }: RunResult): Section {
  const list = adapted.map(({ what, why }) => `${why}: ${what}.`);
  return { id: 'adapted', title: 'Adapted to your cluster', blocks: { list } };
}
