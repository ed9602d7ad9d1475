import { formatRetry, listChoices } from '../../run/output/reproduce.js';
import type { FileRemark } from '../../scenario/file/files-say.js';
import { sentence } from '../../core/words.js';
import type { Situation, Warning } from '../rule.js';
import { HARMS_OF, isExpectedIn, isRuledOutIn, showsIn, wouldFail, type Failure } from '../weigh/failure.js';
import type { Standard } from '../weigh/standard.js';
import { listBlamedLines } from './blamed-lines.js';
import { describeFailure } from './classify-failure.js';
import { describeFix } from './describe-fix.js';
import type { Question } from './question.js';

/** Another failure, with its built-in scenario. */
interface OtherFailure {
  situations: readonly Situation[];
  scenario?: string;
}

/** The mildest first, so that a warning gets the simplest scenario that shows it. */
const OTHER_FAILURES: readonly OtherFailure[] = [
  { situations: ['leader-gone', 'leader-silent', 'host-lost'], scenario: 'leader-kill' },
  { situations: ['leader-gone', 'leader-silent', 'leader-cut', 'host-lost'], scenario: 'leader-network-loss' },
  { situations: ['handover'], scenario: 'switchover' },
  { situations: ['standby-gone', 'host-lost'], scenario: 'replica-kill' },
  { situations: ['standby-gone', 'standby-silent'], scenario: 'commit-standby-freeze' },
  { situations: ['dcs-gone'], scenario: 'etcd-quorum-loss' },
  { situations: ['dcs-member-gone'], scenario: 'etcd-leader-loss' },
  { situations: ['leader-gone', 'dcs-member-gone'], scenario: 'leader-and-etcd-leader-kill' },
  { situations: ['postgres-dies'], scenario: 'postmaster-kill' },
  { situations: ['patroni-dies'], scenario: 'patroni-kill' },
  { situations: ['leader-gone', 'patroni-hangs'], scenario: 'patroni-freeze' },
  { situations: ['leader-gone', 'divergence'], scenario: 'leader-diverged' },
  { situations: ['network-blip', 'host-lost'], scenario: 'short-cut' },
  { situations: ['each-node-leads'], scenario: 'every-node-leads' },
  { situations: ['proxy-lost', 'holder-lost'] },
];

const LIMITS = { rto: 'RTO', rpo: 'RPO' } as const;

/** Returns what a warning holds against the user's limits in another failure than this one, as an audit would. */
export function findRisk(warning: Warning, question: Question): FileRemark | undefined {
  const { standard, scenario } = question;
  const { about, text, restsOn, rulesOutIn } = warning;
  if (restsOn) return undefined;
  // This run measures the timers of its own failure.
  const measured = isRuledOutIn(warning, question.failure) ? question.failure.situations : [];
  const elsewhere = { ...warning, rulesOutIn: rulesOutIn?.filter((one) => !measured.includes(one)) };
  for (const objective of ['rto', 'rpo'] as const) {
    if (standard.objectives[`${objective}Ms`] === undefined) continue;
    const found = listOtherFailures(question).find((one) => wouldFail(elsewhere, objective, standard, [one]));
    if (!found) continue;
    const staysDown = warning.symptoms?.some(
      (one) => one.lastsUntilHeal && HARMS_OF[objective].includes(one.harm) && isExpectedIn(found, one),
    );
    const size = staysDown ? 'Writes then stay down until that is repaired, which misses' : 'That misses';
    // No command that breaks the user's own cluster is suggested in passing.
    const other = scenario.stack.project ? undefined : found.scenario;
    return {
      rule: about,
      text: sentence(text),
      at: listBlamedLines(warning, question),
      isOfPass: true,
      risk: {
        text: `${size} your ${LIMITS[objective]}.`,
        fix: describeFix(warning, question),
        command: other && formatRetry(other, listChoices(scenario), []),
      },
    };
  }
  return undefined;
}

/** Returns the built-in scenario in which a warning shows; undefined if none does. */
export function findMeasuringScenario(
  { symptoms = [], rulesOutIn }: Warning,
  { scenario, standard }: Question,
): string | undefined {
  // No command that breaks the user's own cluster is suggested in passing.
  if (scenario.stack.project) return undefined;
  const failures = OTHER_FAILURES.filter((one) => one.scenario !== undefined && canHappen(one, standard));
  // A rule names the most telling situation first.
  const wanted = [...symptoms, ...(rulesOutIn ? [{ when: rulesOutIn, unless: [] }] : [])].flatMap((one) =>
    one.when ? one.when.map((situation) => ({ ...one, when: [situation] })) : [one],
  );
  return wanted.flatMap((one) => failures.find((failure) => showsIn(failure, one)) ?? [])[0]?.scenario;
}

function listOtherFailures({ scenario, standard }: Question): (Failure & OtherFailure)[] {
  return OTHER_FAILURES.filter((one) => one.scenario !== scenario.name && canHappen(one, standard)).map((one) => ({
    ...one,
    ...describeFailure(one.situations, standard),
  }));
}

function canHappen({ situations }: OtherFailure, { configuration }: Standard): boolean {
  const { entrance, dcsMembers = 0 } = configuration;
  if (situations.includes('proxy-lost')) return entrance?.address !== undefined && entrance.count > 1;
  return dcsMembers > 0 || !situations.some((one) => one.startsWith('dcs-'));
}
