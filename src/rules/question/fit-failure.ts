import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import { isPooler } from '../../cluster/topology/programs/program.js';
import { runsElsewhere } from '../../cluster/topology/project.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { Duration } from '../../core/duration.js';
import { withConsumer } from '../../deployment/input/consumer-stack.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { expectSchema } from '../../scenario/file/expect-schema.js';
import type { Scenario, ScenarioInput } from '../../scenario/file/schema.js';
import { listFaults } from '../../scenario/file/steps.js';
import { stepSchema } from '../../scenario/steps/registry.js';
import { LAG_LIMIT_MB } from '../kinds/no-lag-limit.js';
import type { Standard } from '../weigh/standard.js';
import { findUnmetNeed } from './needs.js';
import { findFailoverWaitMs, holdMs } from './durations.js';
import { isLasting } from '../../scenario/file/worst-case.js';

/** The leader gets ahead of its replicas for no longer than wal_sender_timeout. */
const LONGEST_DIVERGENCE_MS = 60_000;
const MAY_FAIL_OVER = { leader: 'any', timeline: 'any', lostWrites: { sync: 0, async: 'bounded' } } as const;

/** Fits a scenario from the list of failures to the user's cluster, where that takes more than its timers. */
export async function fitFailure(scenario: Scenario, { routes }: Scenario['stack'], standard: Standard): Promise<void> {
  if (scenario.acceptance && findUnmetNeed(scenario.acceptance, standard) !== undefined) delete scenario.acceptance;
  if (!scenario.acceptance) return;
  // The load takes the user's route, whatever ours is called.
  delete scenario.stack.routes;
  if (routes) scenario.stack.routes = routes;
  for (const fit of [fitRound, fitDivergence, fitLagLimit, fitConsumer, fitHolder, fitRealHosts])
    fit(scenario, standard);
  await fitPooler(scenario, standard);
}

function lasting(ms: number): Duration {
  return new Duration(1000 * Math.ceil(ms / 1000), `${Math.ceil(ms / 1000)}s`);
}

function setLimits({ expect }: Scenario, limits: Partial<ScenarioInput['expect']>): void {
  for (const [key, limit] of Object.entries(limits))
    Reflect.set(expect, key, expectSchema.shape[key as keyof typeof expect].parse(limit));
}

/** The round ends with the first leader, so that this node is promoted too. */
function fitRound(scenario: Scenario, { configuration }: Standard): void {
  if (!scenario.acceptance?.needs.includes('second-candidate') || scenario.stack.project) return;
  const [first, ...others] = configuration.nodes.filter(({ tags }) => !tags.nofailover);
  scenario.steps = [...others, first].map((node) => stepSchema.parse({ lead: node?.name }));
}

/** A leader that is ahead for less than the RPO could not miss it. Commits that wait for a standby cannot get ahead. */
function fitDivergence({ steps, stack }: Scenario, { promises, objectives: { rpoMs = 0 } }: Standard): void {
  const cut = listFaults(steps).find((step) => 'from' in step && step.from === 'leader');
  if (!cut) return;
  const aheadMs = 1.25 * rpoMs;
  if (aheadMs > 0 && aheadMs <= LONGEST_DIVERGENCE_MS && !promises.keepsWrites) cut.hold = lasting(2000 + aheadMs);
  // Real hosts may carry the DCS too, so only replication is cut.
  const ports = stack.project?.services.flatMap((one) => (one.role === 'patroni' ? (one.ports['postgres'] ?? []) : []));
  if (ports) Object.assign(cut, { ports: [...new Set(ports)] });
}

function fitLagLimit(scenario: Scenario, { configuration: { patroni, proxy }, promises }: Standard): void {
  if (!scenario.expect.readersLeave || !proxy) return;
  const lagLimitBytes = Math.round(promises.readLagBytes ?? 0);
  // A replica learns the leader's position from the DCS: that takes a loop of each, and then the proxy's checks.
  const noticeMs = 2 * patroni.loopWaitMs + proxy.fall * Math.max(proxy.interMs, proxy.fastinterMs);
  for (const step of scenario.steps) {
    if ('surge' in step && step.hold instanceof Duration)
      step.hold = lasting(step.hold.ms * Math.max(1, lagLimitBytes / 1024 ** 2 / LAG_LIMIT_MB));
    if ('wait' in step) step.wait = lasting(noticeMs + 5000);
  }
  setLimits(scenario, { readersLeave: { lagLimitBytes } });
}

function fitConsumer(scenario: Scenario, { configuration: { consumerSlot, patroni } }: Standard): void {
  if (!scenario.acceptance?.needs.includes('logical-slot') || !consumerSlot || scenario.stack.project) return;
  scenario.stack = withConsumer(scenario.stack, consumerSlot);
  // Patroni needs a loop on the leader and one on each replica to copy a new slot, and restarts the replicas.
  scenario.steady = lasting(2 * patroni.loopWaitMs + 5000);
  // A consumer can get a row that the cluster then loses, whatever keeps its slot.
  setLimits(scenario, { subscriber: { ahead: '>= 0' } });
}

/** Our own PgBouncer runs beside the leader. The user's is where applications connect. */
async function fitPooler({ acceptance, steps, stack }: Scenario, { configuration }: Standard): Promise<void> {
  const [step] = listFaults(steps);
  if (!step || !acceptance?.needs.includes('pgbouncer')) return;
  const { services } = stack.project ?? (await topologyOf(stack));
  const { address } = configuration.entrance ?? {};
  step.target = address ? 'vip-holder' : (services.find(({ role }) => isPooler(role))?.name ?? step.target);
  if (address === 'shared') Object.assign(step, { signal: 'keep-down', hold: lasting(15_000) });
}

/** The host of the virtual IP dies with all its programs, and one of those may be the leader. */
function fitHolder(scenario: Scenario, { configuration: { entrance } }: Standard): void {
  const step = listFaults(scenario.steps).find(
    (one) => one.target === 'vip-holder' && traitsOf(one).killsOnce === 'container',
  );
  if (!step || !(scenario.stack.project ?? entrance?.isBesideNodes)) return;
  Object.assign(step, { wholeHost: true });
  if (entrance?.isBesideNodes) setLimits(scenario, MAY_FAIL_OVER);
}

/** On a real cluster, the real supervisor decides when a killed program returns. */
function fitRealHosts(scenario: Scenario, standard: Standard): void {
  const { patroni } = standard.configuration;
  const [{ project }, [step]] = [scenario.stack, listFaults(scenario.steps)];
  if (!project || !step) return;
  scenario.failoverTimeout ??= lasting(findFailoverWaitMs(standard));
  const killsPatroni =
    step.target === 'leader' && 'signal' in step && step.process === 'patroni' && step.signal === 'kill';
  if (killsPatroni) {
    // An earlier heal would hide the failover, and a second primary.
    step.hold = lasting(patroni.ttlMs + 2 * patroni.loopWaitMs + 10_000);
    setLimits(scenario, MAY_FAIL_OVER);
  }
  if (step.target === 'active-haproxy' && runsElsewhere(project))
    Object.assign(step, { fault: 'process', process: 'haproxy', signal: 'kill' });
}

/** A heal must not end an outage in a real cluster's place, so a sole fault lasts while writes are down, beyond the RTO. */
export function outlastRtoOnCluster({ acceptance, steps }: Scenario, { configuration, objectives }: Standard): void {
  const [step, other] = listFaults(steps);
  if (!acceptance || !step || other || !(step.hold instanceof Duration)) return;
  const moreMs = holdMs(configuration, objectives) - step.hold.ms;
  if (moreMs > 0 && (isLasting(step) || PROXY_NAMES.some((proxy) => acceptance.needs.includes(proxy))))
    steps.splice(1, 0, stepSchema.parse({ wait: lasting(moreMs).text, whileDown: true }));
}
