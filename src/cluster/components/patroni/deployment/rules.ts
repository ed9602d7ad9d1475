import type { Reason } from '../../../deployment/section.js';

/** OLD PATH */
export const leftOut = (why: string): Reason => ({ why: `left out: ${why}` });
export const routine = (why: string): Reason => ({ ...leftOut(why), routine: true });
