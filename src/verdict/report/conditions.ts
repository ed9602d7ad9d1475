import type { RunResult } from '../judge/run-result.js';
import type { Section } from './document/model.js';
import { paragraph, type Colors } from './terminal/text.js';

const CONDITIONS_TITLE = 'How this test differs from production';

/** The conditions of the run on a terminal. */
export function conditionLines({ conditions = [] }: RunResult, width: number, c: Colors): string[] {
  if (conditions.length === 0) return [];
  const items = conditions.flatMap(({ text }) =>
    paragraph(text, width - 4, 0).map((line, index) => c.dim(`  ${index === 0 ? '-' : ' '} ${line}`)),
  );
  return [...paragraph(CONDITIONS_TITLE, width, 2), ...items];
}

/** The conditions of the run on its page. */
export function conditionsSection({ conditions = [] }: Pick<RunResult, 'conditions'>): Section {
  const list = conditions.map(({ text }) => text);
  return { id: 'conditions', title: CONDITIONS_TITLE, foldedIn: ['markdown'], blocks: { list } };
}
