import { z } from 'zod';
import type { ProgramSetting } from '../../cluster/components/bound.js';
import { clusterTableSchema } from '../../cluster/topology/cluster-table.js';
import type { Edit } from '../../cluster/source/edit.js';

const objective = z.enum(['rto', 'rpo', 'one-primary', 'integrity']);

/** A way in which a mistake shows in a run. `harm` is a kind of verdict/hazards/harms.ts. */
const symptomSchema = z.strictObject({
  harm: z.string(),
  check: z.string().optional(),
  bug: z.string().optional(),
  lastsUntilHeal: z.boolean().optional(),
  isOfTimers: z.literal(true).optional(),
  isOfRecovery: z.literal(true).optional(),
  // Only stored scenarios have it.
  upToMs: z.number().optional(),
});

const lines = z.array(z.string()).optional().describe('Its line in every file that has it: db1.yml:12.');

/** Only the harness writes an edit, and the judge reads no more of it than its kind and its path. */
const editSchema = z.looseObject({ of: z.string() }) as unknown as z.ZodType<Edit, Edit>;

const fixSchema = z.strictObject({
  changes: z.array(z.string()).describe('What to change, and where.'),
  edits: z.array(editSchema).optional().describe('The same as data.'),
  outage: z
    .strictObject({ nowMs: z.number(), worstMs: z.number() })
    .optional()
    .describe('The worst case of the measured outage, before and after it.'),
  isEstimate: z.literal(true).optional().describe('A fix of timers from the estimate, which has no `outage`.'),
  checkFirst: z.array(z.string()).optional().describe('Where one of these is false, the fix does harm.'),
  caveats: z.array(z.string()).optional().describe('Where one of these is false, the fix does not help.'),
  cost: z.string().optional(),
  set: z.array(z.string()).optional().describe('Those changes that `--set` can make: ttl=20.'),
  rtoMs: z.number().optional().describe("The RTO that the fixed files meet, where they still miss the user's."),
  isPrevention: z.literal(true).optional().describe('It repairs nothing, and helps only the next time.'),
  needsEdit: z.literal(true).optional().describe('It has further changes.'),
  apply: z.array(z.string()).optional().describe('What puts it in force on a running cluster.'),
  manual: z.string().optional().describe('The page that explains it: docs/reference/rules.md#asynchronous.'),
});

const answerSchema = z.strictObject({ text: z.string(), line: z.string().optional().describe('A line to copy.') });

const questionSchema = z.strictObject({
  text: z.string(),
  at: lines,
  ifSo: answerSchema.optional(),
  fix: fixSchema.optional().describe('In place of `ifSo`.'),
  ifNot: answerSchema.optional(),
});

const remarkSchema = z.strictObject({
  rule: z.string().optional(),
  text: z.string(),
  detail: z.string().optional(),
  at: lines,
  isOfPass: z.literal(true).optional().describe('Only a pass needs it.'),
  isExpected: z.literal(true).optional().describe('It keeps writes down until this failure is healed.'),
  risk: z
    .strictObject({ text: z.string(), fix: fixSchema, command: z.string().optional() })
    .optional()
    .describe("It misses one of the user's limits in another failure, which `command` tests."),
});

const acceptanceSchema = z.strictObject({
  name: z.string(),
  reason: z.string(),
  at: lines,
  isLeftOut: z.literal(true).optional().describe('The test cluster runs without it.'),
});

const warningSchema = z.strictObject({
  rule: z.string(),
  at: z.string().optional().describe('The line to blame: patroni.yml:12.'),
  lines: z.array(z.string()),
  text: z.string(),
  remedy: z.string().describe('The fix with what it needs and costs, or why there is none.'),
  fix: fixSchema.optional().describe('`remedy` in parts.'),
  rulesOut: objective.optional().describe('It misses this in some cases of this failure, whatever the run measures.'),
  isLikelyMiss: z.literal(true).optional().describe('The timers predict a miss of the RTO, which the run measures.'),
  isForecast: z.literal(true).optional().describe('The settings predict an outage that only the heal ends.'),
  question: questionSchema.optional().describe('For a run that does not show that outage.'),
  symptoms: z.array(symptomSchema),
  sign: z.string().optional().describe('How it shows in a cluster that never forms.'),
  logged: z.strictObject({ source: z.string(), flags: z.string() }).optional().describe('How it reads in a log.'),
  isGuess: z.literal(true).optional().describe('It counts only if the run shows its harm.'),
});

const doubtSchema = z.strictObject({
  reason: z.string().describe('What the test cluster leaves out or assumes.'),
  step: z.string().describe('What settles it.'),
  questions: z.array(questionSchema).describe('`reason` and `step` as questions with their answers.'),
  rule: z.string().optional().describe('The warning that it is about.'),
  affects: z.array(objective).describe('A run cannot show that these are met.'),
  addsMs: z.number().optional().describe('All that it can do is to make an outage this much longer.'),
  unlessRewound: z.literal(true).optional().describe('It changes nothing if pg_rewind repairs the old leader.'),
  mayCause: z.array(z.string()).describe('The kinds of harm that may come from the test cluster alone.'),
});

const value = z.union([z.string(), z.number(), z.boolean()]);

const overrideSchema = z.strictObject({
  name: z.string().describe('As `--set` names it.'),
  written: value,
  inForce: value,
  at: z.array(z.string()),
  by: z.string().describe('The option, or the scenario.'),
});

const differencesSchema = z.strictObject({
  overrides: z.array(overrideSchema),
  rulesOfOverrides: z.array(z.string()).describe('The rules that do not warn of the files without these.'),
  ignored: z
    .array(z.strictObject({ name: z.string(), text: z.string(), at: z.array(z.string()), fix: fixSchema }))
    .describe('The settings that stand where Patroni does not read them.'),
});

/** `filesSay` of a scenario. With it, `replay` needs none of the user's files. */
export const filesSaySchema = z
  .strictObject({
    cluster: clusterTableSchema.optional().describe('The hosts and routes, as they were understood.'),
    warnings: z.array(warningSchema),
    doubts: z.array(doubtSchema),
    settingLines: z
      .record(z.string(), z.array(z.string()))
      .optional()
      .describe('The lines that set a limit or a timer.'),
    timers: z
      .strictObject({
        place: z.string(),
        keys: z
          .record(z.string(), z.strictObject({ key: z.string(), place: z.string() }))
          .optional()
          .describe('The settings that have another name or place, as in a stack file.'),
        apply: z.array(z.string()),
        dcsElectionMs: z.number().optional(),
      })
      .optional()
      .describe("Where Patroni's timers are set, what puts them in force, and the election that they must outlast."),
    differences: differencesSchema.optional().describe('The values in force that the files do not have.'),
    untested: z.array(remarkSchema).optional().describe('Weaknesses in this failure that a run need not meet.'),
    accepted: z.array(acceptanceSchema).optional().describe("The user's acceptances that concern this failure."),
  })
  .optional()
  .meta({ readOnly: true })
  .describe("What the user's configuration says about this failure and these limits: written by the harness.");

const mistakeSchema = z.object({
  rule: z.string(),
  text: z.string(),
  at: z.array(z.string()),
  rulesOut: z.string().optional().describe('A limit that no run with these files can meet: an RPO of 0.'),
});

/** What the files have said about one run, as a campaign keeps it of each round. */
export const adviceSchema = z.object({
  mistakes: z.array(z.object({ mistake: mistakeSchema.optional(), fixes: z.array(fixSchema).optional() })).optional(),
  questions: z.array(questionSchema).optional(),
  notTested: z.array(remarkSchema.extend({ audit: z.string().optional() })).optional(),
  accepted: z.array(acceptanceSchema).optional(),
});

export type Mistake = z.infer<typeof mistakeSchema>;
export type FixAdvice = z.infer<typeof fixSchema>;
export type Answer = z.infer<typeof answerSchema>;
export type OpenQuestion = z.infer<typeof questionSchema>;
export type FileRemark = z.infer<typeof remarkSchema>;
export type Acceptance = z.infer<typeof acceptanceSchema>;
export type FileWarning = z.infer<typeof warningSchema>;
export type FileDoubt = z.infer<typeof doubtSchema>;
export type Override = z.infer<typeof overrideSchema>;
export type FileDifferences = z.infer<typeof differencesSchema>;
export type FilesSay = NonNullable<z.infer<typeof filesSaySchema>>;

/** The key of a setting in `settingLines`: "ttl", "HAProxy rise". */
export function nameSettingKey({ program, name }: ProgramSetting): string {
  return program === 'Patroni' || program === 'PostgreSQL' ? name : `${program} ${name}`;
}

/** Returns the lines of the user's files that set it: db1.yml:10. Empty where the run has recorded none. */
export function findSettingLines(filesSay: FilesSay | undefined, setting: ProgramSetting): string[] {
  return filesSay?.settingLines?.[nameSettingKey(setting)] ?? [];
}

/** Whether a fix changes the timers that an outage has waited for. */
export function isTimerFix({ outage, isEstimate }: FixAdvice): boolean {
  return outage !== undefined || isEstimate === true;
}
