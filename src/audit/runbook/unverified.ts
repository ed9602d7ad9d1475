import { listTexts } from '../../deployment/fix.js';
import type { CombinedFixes } from '../patch/combine-fixes.js';

/** Returns the preconditions of the fixes that only a person can check, each after the name of its rule. */
export function listUnverified({ made }: Pick<CombinedFixes, 'made'>): string[] {
  return made.flatMap(({ about, fix }) => {
    const texts = listTexts(fix?.preconditions.filter(({ state }) => state === 'unverified') ?? []);
    return texts.length > 0 ? `For \`${about}\`: ${texts.join(' ')}` : [];
  });
}
