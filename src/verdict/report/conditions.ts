import type { RunResult } from '../explain/run-result.js';
import type { Section } from './document/model.js';

export function conditionsSection({ conditions }: Pick<RunResult, 'conditions'>): Section {
  const list = conditions.map(({ text }) => text);
  return { id: 'conditions', title: 'How this test differs from production', foldedIn: ['markdown'], blocks: { list } };
}
