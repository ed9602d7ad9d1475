import { createHash } from 'node:crypto';
import { z } from 'zod';
import { GB, MB, parseSize, sizeSchema } from '../../../core/size.js';
import { changeNodes, defineAddOn, type StackPlan } from './add-on.js';

const SCRIPTS = '/opt/patroni/add-ons/data';

/** Nodes that copy data as slowly as those of production, and log how much. */
function withRealCopies(plan: StackPlan, environment: Record<string, string> = {}): StackPlan {
  return changeNodes(plan, 'patroni', () => ({
    service: { environment: { CHAOS_SYNC_FILES: '1', CHAOS_SPREAD_CHECKPOINT: '1', ...environment } },
    patroni: {
      postgresql: { bin_name: { pg_rewind: `${SCRIPTS}/pg_rewind`, pg_basebackup: `${SCRIPTS}/pg_basebackup` } },
    },
  }));
}

/** No node reads it. It makes the compose files differ, so that only runs with the same rows share a stack. */
function fingerprint(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);
}

const DATA = { error: 'expected a size (1GB), a file (shop.sql, shop.dump), or a list of them' };
const source = z.string(DATA).min(1, DATA);

export const data = defineAddOn({
  schema: z
    .union([z.literal(false), source.transform((one) => [one]), z.array(source).min(1, DATA)], DATA)
    .describe("A size of pgbench's tables (1GB), an SQL file or a pg_dump archive; or a list of them, in order."),
  apply: (plan, sources) => withRealCopies(plan, { CHAOS_DATA: fingerprint(sources) }),
});

const RATE = { error: 'expected transactions a second (200), or max' };
const CLIENTS = { error: 'expected a number of clients from 1 to 1000' };
const SCRIPT = { error: 'expected tpcb-like, simple-update, select-only or a file, or a list of them' };
const script = z.string(SCRIPT).min(1, SCRIPT);

export const backgroundSchema = z.strictObject(
  {
    rate: z
      .union([z.number(RATE).positive(RATE), z.literal('max')], RATE)
      .default(100)
      .describe('Transactions a second of all clients together, or max.'),
    clients: z.int(CLIENTS).min(1, CLIENTS).max(1000, CLIENTS).default(4),
    scripts: z
      .union([script.transform((one) => [one]), z.array(script).min(1, SCRIPT)], SCRIPT)
      .default(['tpcb-like'])
      .describe('tpcb-like, simple-update, select-only or files of your own, each with an optional weight: a.sql@3.'),
  },
  { error: 'expected a map such as { rate: 200, clients: 4 }' },
);
export type Background = z.output<typeof backgroundSchema>;

export const background = defineAddOn({
  schema: backgroundSchema.describe('A load by pgbench on the leader, beside the judged one.'),
  apply: (plan, { scripts }) => withRealCopies(plan, { CHAOS_BACKGROUND: fingerprint(scripts) }),
});

export const walToReplay = defineAddOn({
  schema: sizeSchema(MB, 500 * GB).describe('WAL that is written after the last checkpoint and before the load: 2GB.'),
  apply: (plan, size) => {
    // A checkpoint begins at about half of max_wal_size, and the load adds WAL of its own.
    const parameters = { max_wal_size: `${Math.ceil((GB + 2 * (parseSize(size) ?? 0)) / MB)}MB` };
    const patroni = { bootstrap: { dcs: { postgresql: { parameters } } } };
    return changeNodes(withRealCopies(plan), 'patroni', () => ({ patroni }));
  },
});
