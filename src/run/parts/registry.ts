import type { RunPart } from './part.js';

/** At each hook, the parts are awaited in this order. */
export const PARTS: readonly RunPart[] = [];
