import { z } from 'zod';

const settingSchema = z.strictObject({
  value: z.string(),
  file: z.string().optional().describe("For the server's value: postgresql.auto.conf. Only a superuser is told."),
  role: z.string().optional().describe('It holds for this role.'),
  database: z.string().optional().describe('It holds in this database.'),
});

export const commitsSchema = z
  .strictObject({
    skipping: z.array(settingSchema.extend({ member: z.string() })).describe('With these, commits skip the standby.'),
    unread: z.array(z.string()).describe('The members that have not told.'),
  })
  .describe('The values of synchronous_commit in force.');

export type CommitSetting = z.infer<typeof settingSchema>;
export type Commits = z.infer<typeof commitsSchema>;
