import { z } from 'zod';
import { checkSchema } from '../../components/keepalived/check.js';

/**
 * The user's own files of the programs between the application and the DCS, and the host of each. The twin runs them,
 * and the rules read them. Each line is kept, with stand-ins for addresses, secrets, paths and sizes.
 */

/** The programs that move a virtual IP between hosts. */
export const MOVERS = ['keepalived', 'vip-manager'] as const;
const PROGRAM_NAMES = ['etcd', 'haproxy', 'pgbouncer', ...MOVERS] as const;
export type ProgramName = (typeof PROGRAM_NAMES)[number];

export function isMover(program: string): boolean {
  return MOVERS.some((mover) => mover === program);
}

export function isHaproxy(program: string): boolean {
  return program === 'haproxy';
}

export function isPooler(program: string): boolean {
  return program === 'pgbouncer';
}

/** Whether its hosts elect the holder of the virtual IP among themselves, instead of following Patroni's leader. */
export function usesVrrp(program: string | undefined): boolean {
  return program === 'keepalived';
}

/** `proxy<n>` has neither a node nor a member of the DCS. `layout.sharedHosts` says which of the others are one. */
const host = z.string().regex(/^(patroni|dcs|proxy)[1-9]$/, 'expected a host: patroni1, dcs1 or proxy1');

export const programSchema = z.strictObject({
  program: z.enum(PROGRAM_NAMES),
  host,
  file: z
    .string()
    .optional()
    .describe(
      "Its file, with addresses such as patroni1.twin and vip1.twin. HAProxy's default is the stack's `haproxy`.",
    ),
  checks: z
    .record(z.string(), checkSchema)
    .optional()
    .describe("What keepalived's scripts do, by the word after `script` or `process`. An unknown script has no entry."),
  version: z
    .string()
    .regex(/^\d[\d.]*$/, 'expected a release: 3.0.0')
    .optional()
    .describe('Your release, where it decides how the file is read.'),
});

export const programsSchema = z
  .array(programSchema)
  .describe('Your own programs and their hosts: `patroni-chaos import` writes it. The twin then has no other proxy.');

export type Program = z.infer<typeof programSchema>;
