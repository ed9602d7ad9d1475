import type { RunPart } from './part.js';
import { data } from './data.js';
import { archive } from './archive.js';

/** At each hook, the parts are awaited in this order. */
export const PARTS: readonly RunPart[] = [data, archive];
