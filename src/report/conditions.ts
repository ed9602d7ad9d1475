import type { RunResult } from '../judge/run-result.js';
import { markup, NOTHING, type Markup } from './html/escape.js';
import { panel } from './html/parts.js';
import { paragraph, type Colors } from './terminal/text.js';

export const CONDITIONS_TITLE = 'What flatters these numbers';

/** The conditions of the run on a terminal. */
export function conditionLines({ conditions = [] }: RunResult, width: number, c: Colors): string[] {
  if (conditions.length === 0) return [];
  const items = conditions.flatMap(({ text }) =>
    paragraph(text, width - 4, 0).map((line, index) => c.dim(`  ${index === 0 ? '-' : ' '} ${line}`)),
  );
  return [...paragraph(CONDITIONS_TITLE, width, 2), ...items];
}

/** The conditions of the run on its page. */
export function conditionsPanel({ conditions = [] }: Pick<RunResult, 'conditions'>): Markup {
  if (conditions.length === 0) return NOTHING;
  return panel(
    'conditions',
    CONDITIONS_TITLE,
    markup`<ul>${conditions.map(({ text }) => markup`<li>${text}</li>`)}</ul>`,
  );
}
