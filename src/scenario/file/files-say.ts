import { z } from 'zod';

const objective = z.enum(['rto', 'rpo', 'one-primary', 'integrity']);

/** A way in which a mistake shows in a run. `harm` is a kind of verdict/hazards/harms.ts. */
const symptomSchema = z.strictObject({
  harm: z.string(),
  check: z.string().optional(),
  bug: z.string().optional(),
  lastsUntilHeal: z.boolean().optional(),
  upToMs: z.number().optional(),
});

const warningSchema = z.strictObject({
  rule: z.string(),
  at: z.string().optional().describe('The line to blame: patroni.yml:12.'),
  text: z.string(),
  remedy: z.string().describe('The fix with what it needs and costs, or why there is none.'),
  rulesOut: objective.optional().describe('It misses this in some cases of this failure, whatever the run measures.'),
  isForecast: z.literal(true).optional().describe('The settings predict an outage that only the heal ends.'),
  symptoms: z.array(symptomSchema),
  sign: z.string().optional().describe('How it shows in a cluster that never forms.'),
  logged: z.strictObject({ source: z.string(), flags: z.string() }).optional().describe('How it reads in a log.'),
  isGuess: z.literal(true).optional().describe('It counts only if the run shows its harm.'),
});

const doubtSchema = z.strictObject({
  reason: z.string().describe('What the test cluster leaves out or assumes.'),
  step: z.string().describe('What settles it.'),
  affects: z.array(objective).describe('A run cannot show that these are met.'),
  addsMs: z.number().optional().describe('All that it can do is to make an outage this much longer.'),
  mayCause: z.array(z.string()).describe('The kinds of harm that may come from the test cluster alone.'),
});

/** `filesSay` of a scenario. With it, `replay` needs none of the user's files. */
export const filesSaySchema = z
  .strictObject({
    warnings: z.array(warningSchema),
    doubts: z.array(doubtSchema),
    settingLines: z
      .record(z.string(), z.array(z.string()))
      .optional()
      .describe('The lines that set a limit or a timer.'),
  })
  .optional()
  .meta({ readOnly: true })
  .describe("What the user's configuration says about this failure and these limits: written by the harness.");

export type FileWarning = z.infer<typeof warningSchema>;
export type FileDoubt = z.infer<typeof doubtSchema>;
export type FilesSay = NonNullable<z.infer<typeof filesSaySchema>>;
