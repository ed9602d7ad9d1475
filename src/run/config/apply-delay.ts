import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { sleep } from '../../core/wait.js';
import { Session, type SessionTarget } from '../../scenario/workload/session.js';
import type { Targets } from '../load/targets.js';
import type { WrittenPassThrough } from '../../cluster/topology/pass-through-settings.js';

const DELAY = 'recovery_min_apply_delay';
/** Patroni puts its own value back in each HA cycle. */
const AGAIN_MS = 500;
/** Each switch costs a segment of 16 MB, and a standby asks the archive only every 5 s. */
const SWITCH_EVERY_MS = 5000;

/**
 * Lets the delayed replicas of a stack replay during `work`. They need the tables before the load and all rows for the
 * final read, and they connect to a new leader only once they have replayed the WAL of the old one. A delay that the
 * stack's settings do not name, as in a user's compose project, is left alone. A `nostream` node is delayed too, until
 * the leader ends its WAL segment.
 */
export async function withoutApplyDelay<T>(
  { passThrough }: StackSettings,
  { direct }: Pick<Targets, 'direct'>,
  work: (hasDelay: boolean) => Promise<T>,
): Promise<T> {
  const delayed = Object.entries(direct).flatMap(([node, target]) =>
    hasApplyDelay(passThrough, node) ? [target] : [],
  );
  const hasNostream = Object.values(passThrough?.tags ?? {}).some((tags) => readTags(tags).nostream);
  if (delayed.length === 0 && !hasNostream) return work(false);
  const done = new AbortController();
  const lifting = Promise.all([
    keepLifted(delayed, done.signal),
    keepArchiving(hasNostream ? Object.values(direct) : [], done.signal),
  ]);
  try {
    return await work(true);
  } finally {
    done.abort();
    await lifting;
    // A node may be down. Each run confirms its settings before the load, so a lost delay does not go unseen.
    await Promise.allSettled(delayed.map((target) => setDelay(target, 'DEFAULT')));
  }
}

/** Whether these settings delay the replay of a node. */
export function hasApplyDelay(settings: WrittenPassThrough | undefined, node: string): boolean {
  return [settings?.local?.[node], settings?.patroni?.['postgresql'], { parameters: settings?.postgresql }].some(
    (section) => ['recovery_conf', 'parameters'].some((key) => valueAt(section, [key, DELAY]) !== undefined),
  );
}

/** The members that have a delay in force. @throws if one does not answer. */
export async function delayedMembers({ direct }: Pick<Targets, 'direct'>): Promise<string[]> {
  const asked = Object.entries(direct).map(async ([name, target]) => {
    const session = await Session.open(target);
    try {
      // Before PostgreSQL 12 it is no setting.
      const text = "SELECT 1 FROM pg_settings WHERE name = $1 AND setting <> '0'";
      return (await session.query({ name: 'is-delayed', text, values: [DELAY] })).length > 0 ? [name] : [];
    } finally {
      session.drop();
    }
  });
  return (await Promise.all(asked)).flat();
}

async function keepLifted(targets: readonly SessionTarget[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await Promise.allSettled([sleep(AGAIN_MS, signal), ...targets.map((target) => setDelay(target, '0'))]);
  }
}

async function keepArchiving(targets: readonly SessionTarget[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) await Promise.allSettled([sleep(SWITCH_EVERY_MS, signal), ...targets.map(switchWal)]);
}

async function switchWal(target: SessionTarget): Promise<void> {
  const session = await Session.open(target);
  try {
    await session.query({ name: 'switch', text: 'SELECT pg_switch_wal() WHERE NOT pg_is_in_recovery()', values: [] });
  } finally {
    session.drop();
  }
}

async function setDelay(target: SessionTarget, value: '0' | 'DEFAULT'): Promise<void> {
  const session = await Session.open(target);
  try {
    // No needless reload: a session that reads postgresql.conf while Patroni writes it loses the name of its node.
    const [now] = await session.query<{ delay: string }>({
      name: 'delay',
      text: 'SELECT current_setting($1) AS delay',
      values: [DELAY],
    });
    if (now?.delay === value) return;
    await session.query({ name: 'alter', text: `ALTER SYSTEM SET ${DELAY} = ${value}`, values: [] });
    await session.query({ name: 'reload', text: 'SELECT pg_reload_conf()', values: [] });
  } finally {
    session.drop();
  }
}
