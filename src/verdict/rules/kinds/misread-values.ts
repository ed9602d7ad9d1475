import { rule } from '../rule.js';

export const misreadValues = rule('misread-value', ({ stored }) =>
  (stored?.misread ?? []).map((text) => ({ of: text, severity: 'advice', text })),
);
