import { availableParallelism } from 'node:os';
import { z } from 'zod';

const variables = z.object({ PATRONI_CHAOS_STACKS: z.coerce.number().int().positive().optional() }).parse(process.env);

/** How many stacks run at a time. A stack under load takes half a core, and a bring-up takes two. */
export const STACKS = variables.PATRONI_CHAOS_STACKS ?? Math.min(6, availableParallelism());
