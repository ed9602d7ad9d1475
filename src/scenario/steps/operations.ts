import { z } from 'zod';

/** What an administrator does to a running cluster. run/rehearsal/script turns these into shell text. */

const side = z.enum(['before', 'after']).describe('One of the two stacks of the change.');
const nodes = z.array(z.string()).min(1);

export const operationSchema = z.discriminatedUnion('do', [
  z.strictObject({ do: z.enum(['add-watchdog', 'reload-patroni', 'restart-patroni', 'verify-device']), nodes }),
  z.strictObject({ do: z.enum(['copy-patroni', 'edit-unit']), nodes, as: side }),
  z.strictObject({ do: z.enum(['copy-haproxy', 'verify-settings']), as: side }),
  z.strictObject({
    do: z.literal('edit-config'),
    set: z.array(z.string().regex(/^[\w.]+=/, 'expected KEY=VALUE: failsafe_mode=true')),
    hba: side.optional().describe('Also sets the pg_hba of that stack, whose addresses only a running twin knows.'),
  }),
  z.strictObject({
    do: z.enum(['pause', 'resume']),
    inDcs: z.boolean().optional().describe('By edit-config, which needs no access to the REST API.'),
  }),
  z.strictObject({ do: z.enum(['restart-replicas', 'restart-leader']) }),
  z.strictObject({ do: z.enum(['reload-haproxy', 'verify-members', 'confirm', 'verify-watchdog', 'verify-routes']) }),
]);

export const variantSchema = z
  .strictObject({
    source: z.enum(['files', 'rest', 'hosts']).describe('What the audit has read.'),
    writes: z
      .array(z.enum(['nodes', 'proxies']))
      .describe('Whose files the commands write. Others are edited by hand.'),
  })
  .describe('Selects the commands that the audit has printed for these operations.');

export type ScriptVariant = z.infer<typeof variantSchema>;
export type Operation = z.infer<typeof operationSchema>;
export type Side = z.infer<typeof side>;

/** The arguments of an operation's `patronictl -c FILE`; none where it has no such command. */
export function patronictlArguments(operation: Operation, cluster: { scope: string; version: string }): string[] {
  const restart = (role: string): string[] => ['restart', cluster.scope, '--role', role, '--pending', '--force'];
  const edit = (pairs: string[]): string[] => ['edit-config', '--force', ...pairs.flatMap((pair) => ['-s', pair])];
  if (operation.do === 'edit-config') return edit(operation.set);
  if (operation.do === 'pause') return operation.inDcs ? edit(['pause=true']) : ['pause', '--wait'];
  if (operation.do === 'resume') return operation.inDcs ? edit(['pause=null']) : ['resume', '--wait'];
  if (operation.do === 'restart-replicas') return restart('replica');
  if (operation.do === 'restart-leader') return restart(Number.parseInt(cluster.version, 10) < 3 ? 'master' : 'leader');
  return [];
}
