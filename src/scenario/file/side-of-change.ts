import { z } from 'zod';

/** Says that a run is one side of a comparison, whose verdict is not the run's own. */
export const sideOfChangeSchema = z.strictObject({
  /** The directory of the change's result, relative to that of the run. */
  change: z.string(),
  /** The name of the base: origin/main. */
  against: z.string(),
  isBase: z.boolean(),
  /** The command that repeats both sides. */
  command: z.string(),
});

export type SideOfChange = z.infer<typeof sideOfChangeSchema>;
