import type { RunResult } from '../judge/run-result.js';
import type { Section } from './document/model.js';
import { paragraph } from './terminal/text.js';

const TITLE = 'Adapted to your cluster';

function sentencesOf({ adapted = [] }: Pick<RunResult, 'adapted'>): string[] {
  return adapted.map(({ what, why }) => `${why}: ${what}.`);
}

/** How the scenario was fitted to the user's cluster, on a terminal. */
export function adaptedLines(result: RunResult, width: number): string[] {
  const items = sentencesOf(result).flatMap((text) =>
    paragraph(text, width - 4, 0).map((line, index) => `  ${index === 0 ? '-' : ' '} ${line}`),
  );
  return items.length === 0 ? [] : [...paragraph(TITLE, width, 2), ...items];
}

/** The same on the run's page. */
export function adaptedSection(result: RunResult): Section {
  return { id: 'adapted', title: TITLE, blocks: { list: sentencesOf(result) } };
}
