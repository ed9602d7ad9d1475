import { z } from 'zod';

/** What a tracked script does, as data: what it asks, and with which answers it passes. No command of the user's is kept. */

const host = z.string().regex(/^(patroni|dcs|proxy|vip|nobody)\d+$/, 'expected a host: patroni1, proxy1 or vip1');
const port = z.int().min(1).max(65_535);
const timeoutS = z.number().positive().max(3600).optional().describe('Without it, the script waits for ever.');

export const PROCESSES = ['haproxy', 'pgbouncer', 'patroni', 'postgres', 'etcd', 'keepalived'] as const;
export const URL_PATH = /^\/[\w/?=&.-]*$/;

const probeSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('http'),
    host,
    port,
    path: z.string().regex(URL_PATH, 'expected a path: /primary'),
    tls: z.boolean().optional(),
    timeoutS,
  }),
  z.strictObject({ kind: z.literal('tcp'), host, port, timeoutS }),
  z.strictObject({ kind: z.literal('ready'), host, port, timeoutS }).describe('pg_isready'),
  z.strictObject({ kind: z.literal('process'), name: z.enum(PROCESSES), port: port.optional() }),
  z.strictObject({ kind: z.literal('recovery'), timeoutS }).describe("pg_is_in_recovery() of its host's PostgreSQL"),
  z.strictObject({ kind: z.literal('leader'), timeoutS }).describe("What patronictl lists for its host's member"),
]);

export type Probe = z.infer<typeof probeSchema>;

const YES_OR_NO = ['yes', 'no'] as const;
const ROLES = ['primary', 'replica', 'none'] as const;

/** `none` is no answer. Over HTTP, it is the status and the role in the body: `other` while PostgreSQL does not run. */
export const ANSWERS = {
  http: ['ok-primary', 'ok-replica', 'ok-other', 'error-primary', 'error-replica', 'error-other', 'none'],
  tcp: YES_OR_NO,
  ready: YES_OR_NO,
  process: YES_OR_NO,
  recovery: ROLES,
  leader: ROLES,
} as const satisfies Record<Probe['kind'], readonly string[]>;

export type Answer = (typeof ANSWERS)[Probe['kind']][number];

export const checkSchema = z.strictObject({
  asks: z.array(probeSchema),
  passesOn: z
    .array(z.string().regex(/^[a-z -]*$/, 'expected answers such as yes or ok-primary'))
    .describe('Each entry has one answer for each question, with spaces between them.'),
});

export type Check = z.infer<typeof checkSchema>;

export function passes({ asks, passesOn }: Check, answerOf: (probe: Probe) => Answer): boolean {
  return passesOn.includes(asks.map(answerOf).join(' '));
}
