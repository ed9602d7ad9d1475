import { z } from 'zod';

/** What a campaign keeps of a configuration, so that a later one can say what has changed, and at what risk. */

/** Stands for a word that is not stored, since it might be a secret. */
export const OMITTED = '…';

const lineSchema = z.object({
  /** "db1.yml:12" */
  at: z.string(),
  /** The path of a value in YAML, or the name of a variable. */
  name: z.string().optional(),
  text: z.string(),
  /** One byte of a hash, which shows most changes of omitted words. Words that are named as secrets are not in it. */
  sum: z.string().optional(),
});

const fileSchema = z.object({
  /** `stack` for a stack file. */
  program: z.string(),
  /** Without its folder, which differs between two checkouts. */
  name: z.string(),
  /** Without comments and empty lines. */
  lines: z.array(lineSchema),
});

/** A warning of the rules, as `audit --static` lists it. */
const findingSchema = z.object({
  rule: z.string(),
  /** The member, route or value, where one rule can have several. */
  of: z.string().optional(),
  title: z.string(),
  text: z.string(),
  at: z.array(z.string()),
  /** The built-in scenario that shows it. */
  scenario: z.string().optional(),
  /** Without such a scenario: the command that audits this configuration. */
  audit: z.string().optional(),
  /** It risks lost writes, a second primary or no failover. Absent in the campaigns of earlier releases. */
  isSevere: z.boolean().optional(),
  isAccepted: z.literal(true).optional(),
  /** The user's reason for accepting it. */
  reason: z.string().optional(),
});

export const configurationRecordSchema = z.object({
  files: z.array(fileSchema),
  findings: z.array(findingSchema),
  /** As in `filesSay`. */
  settingLines: z.record(z.string(), z.array(z.string())).optional(),
});

export type RecordedLine = z.infer<typeof lineSchema>;
export type RecordedFile = z.infer<typeof fileSchema>;
export type Finding = z.infer<typeof findingSchema>;
export type ConfigurationRecord = z.infer<typeof configurationRecordSchema>;
