import { resetRouters, settleRouters } from '../../cluster/components/routers.js';
import { EnvironmentError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { awaitCaughtUp, awaitWhole, type ConditionContext } from '../steps/conditions.js';
import { reconfigure } from '../config/reconfigure.js';
import { emptyConsumers, resetTables } from '../load/tables.js';
import type { Targets } from '../load/targets.js';
import { eachSite } from '../../cluster/components/sites.js';

/**
 * Makes a used stack like a new one: proxies reset, all replicas streaming, an empty ledger on every member. With
 * `hasOtherClients`, their sessions are left alone, so the proxies must have their settings already.
 * @throws EnvironmentError `STACK_UNFIT`
 */
export async function renewStack(
  engine: Engine,
  cluster: Cluster,
  { settings, targets, hasOtherClients }: { settings: StackSettings; targets: Targets; hasOtherClients: boolean },
  context: ConditionContext,
): Promise<void> {
  const { signal } = context;
  if (!hasOtherClients) await resetRouters(engine, cluster, settings, signal);
  await awaitWhole(cluster, signal);
  await Promise.all(eachSite(cluster).map((site) => reconfigure(site, settings, signal)));
  // If synchronous mode was just switched on, Patroni has yet to name a standby.
  await awaitWhole(cluster, signal);
  // The previous run may have restarted a proxy, or moved the leader.
  await settleRouters(cluster, signal);
  await resetTables(targets, hasOtherClients);
  if (await awaitCaughtUp(targets, context)) return emptyConsumers(targets);
  throw new EnvironmentError('the replicas did not replay the new tables in time', { code: 'STACK_UNFIT' });
}
