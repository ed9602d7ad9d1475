import { z } from 'zod';
import { KB, MB, parseSize, sizeSchema } from '../../../core/size.js';
import { defineStep } from '../define-step.js';
import { holdAndId } from '../fields.js';

export const surge = defineStep({
  key: 'surge',
  schema: z.strictObject({
    surge: z
      .strictObject({
        sessions: z.int().min(1).max(2000).describe('One that is refused or lost tries again each second.'),
        queriesPerSecond: z.int().min(0).max(2000).default(50).describe('Of all sessions together; 0: they are idle.'),
        port: z.enum(['write', 'read']).default('write').describe('On the write port, each query is a commit.'),
        wal: sizeSchema(100, 16 * MB)
          .optional()
          .describe('WAL that each commit writes; 100B by default.'),
      })
      .describe('More sessions of the application on the route of the load, until a heal.'),
    ...holdAndId,
  }),
  traits: ({ surge: { sessions, queriesPerSecond, port }, hold, id }) => ({
    hold: { key: 'hold', until: hold },
    action: { label: `${sessions} sessions, ${queriesPerSecond} ${port}s/s`, effect: 'load', id, isHealable: true },
  }),
  run: async (step, runner) => {
    const action = await runner.action();
    const act = action.begin();
    const bytes = parseSize(step.surge.wal ?? '');
    const running = action.startSurge({ ...step.surge, ...(bytes !== null && { walKilobytes: bytes / KB }) });
    act.stopAtHeal(async () => {
      const { mostSessions, answered, failed, lastError } = await running.stop();
      const failures = failed === 0 ? '' : `, ${failed} attempts failed: ${lastError}`;
      const missed = mostSessions === 0 ? 'at least one session' : undefined;
      act.end(`up to ${mostSessions} sessions, ${answered} queries answered${failures}`, missed);
    });
    await running.started;
    await runner.hold(step.hold);
  },
});
