import type { Rule } from '../rule.js';

export const misreadValues: Rule = ({ stored }) =>
  (stored?.misread ?? []).map((text) => ({ about: text, severity: 'advice', text }));
