import { didYouMean, oneOf } from '../../core/nearest.js';
import { shown, type UnionVariant } from '../../core/yaml/explain.js';
import type { Path } from '../../core/yaml/source.js';
import { STEP_KINDS } from '../steps/registry.js';

const STEP_KEYS = STEP_KINDS.map(({ key }) => key);

const STEP = `expected a step with one of the keys ${oneOf(STEP_KEYS)}`;

/** Which kind of step was meant, so that only the errors of that kind are reported. */
export function stepVariant(path: Path, value: unknown): UnionVariant | undefined {
  if (path.length !== 2 || path[0] !== 'steps') return undefined;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return { expected: `${STEP}, got ${shown(value)}` };
  }
  const [first, ...more] = STEP_KINDS.filter(({ key }) => key in value);
  if (first === undefined) {
    const keys = Object.keys(value);
    const near = keys.map((key) => didYouMean(key, STEP_KEYS)).find((words) => words !== '') ?? '';
    return { expected: `${STEP}, got ${keys.join(' and ') || 'none'}${near}` };
  }
  if (more.length > 0) {
    return {
      expected: `${STEP}, got ${[first, ...more].map(({ key }) => key).join(' and ')}: each is a step of its own`,
    };
  }
  if ('hold' in value && (first.key === 'heal' || first.key === 'parallel'))
    return { expected: `expected a step \`wait\` after this one, since ${first.key} takes no hold, got hold` };
  return { schema: first.schema };
}
