import { z } from 'zod';
import { formatFlags } from '../../core/shell.js';

/** The user's configuration and limits, as a scenario, run.json and campaign.json record them. */
export const userOptionsSchema = z.strictObject({
  config: z.array(z.string()).optional().describe("The cluster's files and folders, as `--config` named them."),
  profile: z.string().optional().describe('`--profile`, if it was given beside those files.'),
  hasReleasesOfFiles: z.literal(true).optional().describe('No option has chosen a release, so those files did.'),
  needsAttach: z.literal(true).optional().describe('It has an option of `up` that no other command takes.'),
  set: z.array(z.string()).optional().describe('The settings of `--set`: ttl=25.'),
  rtoMs: z.number().nonnegative().optional().describe('`--rto`: the longest that writes may be down.'),
  rpoMs: z.number().nonnegative().optional().describe('`--rpo`: the span of acknowledged writes that may be lost.'),
  clientTimeoutMs: z
    .number()
    .nonnegative()
    .optional()
    .describe('`--client-timeout`: how long applications wait for an answer; 0 is for ever.'),
});

export type UserOptions = z.infer<typeof userOptionsSchema>;

/** The options as a command line has them, each with a space before it. */
export function formatUserOptions({ config, profile, set, rtoMs, rpoMs, clientTimeoutMs }: UserOptions = {}): string {
  const [rto, rpo, timeout] = [rtoMs, rpoMs, clientTimeoutMs].map((ms) =>
    ms === undefined ? undefined : formatObjective(ms),
  );
  const flags = formatFlags({ config, profile, set, rto, rpo, 'client-timeout': timeout });
  return flags && ` ${flags}`;
}

/** A limit as `--rto` and `--rpo` take it: 0, 30s, 1500ms. */
export function formatObjective(ms: number): string {
  if (ms === 0) return '0';
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${Math.ceil(ms)}ms`;
}
