import { faultSteps, type Injection } from '../../measure/events/injections.js';
import { lapsedOf, mustLast } from '../../measure/events/lapses.js';
import { defineCheck, inconclusive, pass } from '../check.js';
import { describeFault } from '../../measure/describe-fault.js';
import { formatDuration, plural } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';

const EXPECTED = 'every fault proven in force until its heal, and proven gone after it';

/** A fault that never took effect tests nothing, however well the cluster looks. */
export const faultEffective = defineCheck({
  name: 'fault-effective',
  label: 'fault',
  failureSummary: null,
  rank: 370,
  tags: ['measurement'],
  machineCanExplain: (analysis) => lapsedOf(analysis).length === 0,
  judge: (analysis) => {
    const { scenario, injections: causes } = analysis;
    const [lapsed] = lapsedOf(analysis);
    if (lapsed?.healing) {
      const { fault, node, healing } = lapsed;
      const reason = `the fault ${fault} of ${node} did not last until its heal: ${healing.lapse}`;
      return inconclusive(EXPECTED, 'it ended early', reason, [...evidence(lapsed), healing.id]);
    }
    const injections = causes.filter(({ command }) => !command);
    const steps = faultSteps(scenario);
    if (steps.length === 0 && injections.length === 0) return pass('no fault', 'no fault');
    const missing = steps.find((step) => !step.optional && !injections.some((injection) => injection.step === step));
    if (missing) {
      return inconclusive(
        EXPECTED,
        'not injected',
        `the fault ${missing.fault} of ${missing.target} was never injected`,
      );
    }
    const made = injections.filter(({ failed, beside }) => !failed?.isPassedOver && beside === undefined);
    for (const injection of made) {
      const reason = shortcoming(injection, mustLast(injection, analysis));
      if (reason !== null) {
        return inconclusive(
          EXPECTED,
          reason,
          `${describeFault(injection)} of ${injection.node}: ${reason}`,
          evidence(injection),
        );
      }
    }
    const proofs = made.map(
      (one) => `${describeFault(one)} of ${namesHit(one, injections)}: ${one.effective?.proof ?? 'proven'}`,
    );
    if (made.length === 0) return inconclusive(EXPECTED, 'not injected', 'every fault was skipped');
    const left = steps.filter((step) => !made.some((injection) => injection.step === step));
    proofs.push(...left.map(({ fault, target }) => `${fault} of ${target} was skipped`));
    return pass(EXPECTED, `${plural(made.length, 'fault')}: ${proofs.join('; ')}`, made.flatMap(evidence));
  },
});

/** "db1", or for a fault on its host "db1 with db1-etcd and db1-haproxy". */
function namesHit({ node, beganMs }: Injection, all: readonly Injection[]): string {
  const beside = all.filter((other) => other.beside === node && other.beganMs === beganMs).map((other) => other.node);
  return beside.length === 0 ? node : `${node} with ${formatList(beside)}`;
}

function shortcoming(
  { failed, effective, healing, healed, healIsAStep }: Injection,
  hadToLast: boolean,
): string | null {
  if (failed) return `it failed${failed.proof === undefined ? '' : `, ${failed.proof}`}`;
  if (!effective) return 'the fault never took effect';
  if (effective.dueMs === null) return 'it came at an unknown moment, since no cycle of the HA loop was seen';
  const lateMs = effective.t - (effective.dueMs ?? Infinity);
  if (lateMs > 0) return `it took effect ${formatDuration(lateMs)} after its worst moment`;
  if (hadToLast && healing?.unchecked) return `it is unknown whether it lasted until its heal, ${healing.unchecked}`;
  return healIsAStep && !healed ? 'its heal was never proven' : null;
}

function evidence({ effective, healed, failed }: Injection): number[] {
  return [effective, healed, failed].flatMap((stage) => stage?.id ?? []);
}
