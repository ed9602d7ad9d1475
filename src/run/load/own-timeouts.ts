import type { EffectiveConfig } from '../../history/events.js';
import { configOn, type RouteRecord } from '../../history/route.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { RouteTarget } from '../../scenario/workload/dial.js';
import type { WorkloadConfig } from '../../scenario/workload/protocol.js';
import { USUAL_TIMEOUT_MS } from '../../verdict/measure/harness/harness-load.js';
import { needsOwnTimeout, RECOMMENDED_ANSWER_MS, recommendWriteTimeoutMs } from '../../verdict/model/client-timeout.js';
import type { Targets } from './targets.js';

/** Notes in the records of the routes where the load has the user's timeout, or the recommended one. A scenario's own timeout stays. */
export function chooseTimeouts(
  config: EffectiveConfig,
  { load, userOptions }: Pick<Scenario, 'load' | 'userOptions'>,
  targets: Targets,
  virtualIps: readonly { address: string }[] = [],
): EffectiveConfig {
  if (load.statementTimeout.ms !== USUAL_TIMEOUT_MS || userOptions?.clientTimeoutMs === 0) return config;
  const timeouts = {
    connectTimeoutMs: load.connectTimeout.ms,
    writeTimeoutMs: userOptions?.clientTimeoutMs ?? recommendWriteTimeoutMs(config.patroni),
  };
  const isVirtual = ({ write }: RouteRecord): boolean =>
    virtualIps.some(({ address }) => write.startsWith(`${address}:`));
  const choose = <Route extends RouteRecord>(route: Route, on: EffectiveConfig, target?: RouteTarget): Route =>
    needsOwnTimeout(on, target?.hosts.length ?? 0, isVirtual(route)) ? { ...route, ...timeouts } : route;
  const routes = config.routes?.map((route) =>
    choose(route, configOn(config, route), targets.routes.find(({ name }) => name === route.name)?.readWrite),
  );
  return {
    ...config,
    ...(config.route && { route: choose(config.route, config, targets.readWrite) }),
    ...(routes && { routes }),
  };
}

type Ends = Pick<WorkloadConfig, 'readWrite' | 'readOnly'>;

/** Gives the load the timeouts that `chooseTimeouts` has noted. */
export function applyTimeouts<Load extends Ends & Pick<WorkloadConfig, 'routes'>>(
  load: Load,
  { route, routes = [] }: EffectiveConfig,
  readTimeoutMs = RECOMMENDED_ANSWER_MS,
): Load {
  const apply = <Own extends Ends>(ends: Own, { writeTimeoutMs }: Partial<RouteRecord> = {}): Own =>
    writeTimeoutMs === undefined
      ? ends
      : {
          ...ends,
          readWrite: { ...ends.readWrite, statementTimeoutMs: writeTimeoutMs },
          readOnly: { ...ends.readOnly, statementTimeoutMs: readTimeoutMs },
        };
  const findRecord = (wanted: string): RouteRecord | undefined => routes.find(({ name }) => name === wanted);
  return { ...apply(load, route), routes: load.routes?.map((one) => apply(one, findRecord(one.name))) };
}
