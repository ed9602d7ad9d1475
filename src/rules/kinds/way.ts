import { formatList } from '../../core/words.js';
import { formatAnyOf } from '../../deployment/describe.js';
import type { Files } from '../../deployment/files.js';
import { type Fix, type Severity, bothFixes } from '../../deployment/fix.js';
import {
  describeAddress,
  describeHost,
  nodeOn,
  TITLES,
  toFix,
  type Flaw,
  type FailureCase,
  type PathRule,
} from '../../deployment/hop.js';
import {
  bySeverity,
  deadUnder,
  failing,
  inAnyDrill,
  LASTING_OUTAGE,
  mergeDeadRoutes,
  type Found,
  type Problem,
  type Situation,
  type Symptom,
} from '../rule.js';
import { followWrites, type Break } from '../way/follow.js';

/** Makes warnings of what the walk of a write has met. */

const SUBJECTS: Record<PathRule, string> = {
  'virtual-ip': 'The virtual IP',
  'writes-to-replicas': 'HAProxy',
  'write-servers': 'HAProxy',
  'pooler-fixed-node': 'PgBouncer',
  'pooler-address': 'PgBouncer',
  'postgres-listen': "PostgreSQL's listen",
  'hba-application': 'pg_hba',
  'single-proxy': 'The proxy',
};

/** One mistake, which the files of several hosts may have. */
interface Mistake {
  flaws: [Flaw, ...Flaw[]];
  breaks: Break[];
}

type Told = Found & { fix: Fix; severity: Severity; harm: string };

const walks = new WeakMap<Files, Mistake[]>();

/** A rule that only the walk has. */
export function wayRule(name: PathRule): Problem {
  return onTheWay({ name });
}

/** Adds what the walk has found under a rule's name: one warning for what the files decide, and one for each guess. */
export function onTheWay(problem: Problem): Problem {
  const warn: Problem['warn'] = (subject) => {
    const { files } = subject;
    const own = [problem.warn?.(subject) ?? []].flat();
    if (!files) return own;
    const told = mistakesOf(files)
      .filter(({ flaws }) => flaws[0].rule === problem.name)
      .map((mistake) => tell(files, mistake))
      .toSorted(bySeverity);
    const shown = told.filter(({ isGuess }) => !isGuess).toSorted((a, b) => Number(!!a.restsOn) - Number(!!b.restsOn));
    const groups = [...new Set(shown.map(({ of }) => of))].map((subject) => shown.filter(({ of }) => of === subject));
    const guesses = told.filter(({ isGuess }) => isGuess).map((one) => joined(one, []));
    return [...own, ...groups.flatMap(([first, ...others]) => (first ? joined(first, others) : [])), ...guesses];
  };
  return { ...problem, warn };
}

/** Whether some leader gets no write even while all runs, so that the time of a failover says nothing. */
export function missesLeaders(files: Files): boolean {
  return mistakesOf(files).some(
    ({ flaws: [{ rule }], breaks }) => rule === 'pooler-fixed-node' && breaks.some(({ moment }) => isWhole(moment)),
  );
}

function mistakesOf(files: Files): Mistake[] {
  const known = walks.get(files);
  if (known) return known;
  const mistakes: Mistake[] = [];
  for (const one of followWrites(files)) {
    const { rule, fact, setting, assumption, restsOn } = one.flaw;
    const isAtLine = (other: Flaw): boolean =>
      setting !== undefined && JSON.stringify(other.setting) === JSON.stringify(setting);
    const same = mistakes.find(({ flaws }) =>
      flaws.some(
        (other) =>
          other.rule === rule &&
          other.assumption === assumption &&
          other.restsOn?.subject === restsOn?.subject &&
          (other.fact === fact || isAtLine(other)),
      ),
    );
    if (!same) mistakes.push({ flaws: [one.flaw], breaks: [one] });
    else if (!same.flaws.some(isAtLine)) same.flaws.push(one.flaw);
    same?.breaks.push(one);
  }
  walks.set(files, mistakes);
  return mistakes;
}

const REFUSED_LOGIN = /Peer authentication failed|pg_hba\.conf/;

function isWhole(moment: FailureCase | undefined): boolean {
  return moment !== undefined && !moment.dead && !moment.isDcsLost;
}

function tell(files: Files, { flaws, breaks }: Mistake): Told {
  const [{ rule, fact, setting, effect, assumption, isRefusal, restsOn }] = flaws;
  const whole = breaks.filter(({ moment }) => isWhole(moment));
  const moments = (whole.length > 0 ? whole : breaks).flatMap(({ moment }) => moment ?? []);
  const failure = describeFailure(files, moments);
  const isOfFailover = (moment: FailureCase | undefined): boolean =>
    isWhole(moment) ||
    (moment?.dead !== undefined && !moment.dead.program && nodeOn(files, moment.dead.host)?.mayLead === true);
  const certain = breaks.filter(({ flaw }) => !flaw.mayWork && !(flaw.isScriptable && files.isPathUntested));
  const isFatal = certain.some(({ moment }) => isOfFailover(moment));
  // No run shows that the next proxy is refused, so the files decide it.
  const locksOut = !isFatal && rule === 'hba-application' && certain.length > 0;
  const isOfDcs = !isFatal && moments.every(({ dead }) => dead?.host.startsWith('dcs'));
  const isRefused = whole.length > 0 && isRefusal && setting?.of === 'line';
  const ofRefusal = isRefused ? new RegExp(`programs.${setting.program}`) : undefined;
  const places = formatList(flaws.flatMap((one) => (one.setting && files.placeOf(one.setting)) ?? []).toSorted());
  return {
    title: effect?.title ?? `${SUBJECTS[rule]} ${failure.predicate}`,
    severity: effect?.severity ?? (isOfDcs || rule === 'single-proxy' ? 'outage' : 'no-failover'),
    text: places ? `${fact} (${places})` : fact,
    harm: effect?.harm ?? failure.harm,
    cause: setting,
    otherCauses: flaws.flatMap((one) => one.setting ?? []),
    ...(restsOn && { of: restsOn.subject, restsOn }),
    ...(assumption !== undefined && { of: fact, isGuess: true, assumption }),
    // The twin's load has a line of its own in pg_hba.
    symptoms:
      rule === 'hba-application'
        ? []
        : moments.flatMap((moment) =>
            symptomsIn(
              files,
              moment,
              certain.some((one) => one.moment === moment),
            ),
          ),
    sign: isRefusal ? 'program-refuses' : 'no-way-in',
    logged: rule === 'hba-application' ? REFUSED_LOGIN : ofRefusal,
    deadRoutes: mergeDeadRoutes(whole.map((one) => findDeadRoutes(files, one))),
    rulesOut: (isFatal || locksOut) && assumption === undefined ? 'rto' : undefined,
    ...(locksOut && { rulesOutIn: ['proxy-lost', 'holder-lost'] }),
    fix: flaws.map(({ remedy }) => toFix(remedy)).reduce(bothFixes),
  };
}

function findDeadRoutes(files: Files, { flaw, moment }: Break): Pick<Found, 'deadRoutes'> {
  const isHarmless = flaw.mayWork === true && flaw.route === undefined;
  if (!moment || flaw.isOfOtherHost || isHarmless) return {};
  const route = flaw.route ?? (flaw.rule === 'virtual-ip' ? describeAddress(files) : SUBJECTS[flaw.rule]);
  return { deadRoutes: deadUnder(route, [moment.leader]) };
}

function describeFailure(files: Files, moments: readonly FailureCase[]): { predicate: string; harm: string } {
  const anyOf = (names: readonly string[]): string => formatAnyOf(new Set(names));
  if (!isWhole(moments[0])) {
    const dead = moments.flatMap((moment) => moment.dead ?? []);
    const names = dead.map(({ host, program }) =>
      program ? `the holder's ${TITLES[program]}` : describeHost(files, host),
    );
    return { predicate: 'does not survive one failure', harm: `writes stay down when ${anyOf(names)} dies` };
  }
  const leaders = new Set(moments.map(({ leader }) => leader.label));
  return leaders.size < files.nodes.filter(({ mayLead }) => mayLead).length
    ? { predicate: 'does not work with every leader', harm: `writes fail while ${anyOf([...leaders])} is the leader` }
    : { predicate: 'lets no write through', harm: 'writes fail under every leader' };
}

function symptomsIn(files: Files, { dead, isDcsLost }: FailureCase, isCertain: boolean): Symptom[] {
  const outageWhen = (...when: Situation[]): Symptom[] => [{ harm: 'outage', when, lastsUntilHeal: true }];
  if (isDcsLost) return outageWhen('dcs-gone');
  if (!dead) return [...inAnyDrill('no-cluster', 'no-route', 'misroutes'), LASTING_OUTAGE, failing('two-holders')];
  if (dead.program)
    return [{ harm: 'outage', when: ['proxy-lost'], lastsUntilHeal: true, ...(isCertain && { isExpected: true }) }];
  if (nodeOn(files, dead.host)) return outageWhen('host-lost', 'holder-lost');
  return outageWhen(dead.host.startsWith('dcs') ? 'dcs-member-gone' : 'holder-lost');
}

/** Facts with the same harm share a sentence. */
function joined({ harm: firstHarm, ...first }: Told, others: readonly Told[]): Found {
  const all = [{ ...first, harm: firstHarm }, ...others];
  const sentences = [...new Set(all.map(({ harm }) => harm))].map((harm) => {
    const facts = all.filter((one) => one.harm === harm).map(({ text }) => text);
    return `${facts.join('; ')}: ${harm}`;
  });
  const symptoms = new Map(all.flatMap((one) => one.symptoms ?? []).map((one) => [JSON.stringify(one), one]));
  return {
    ...first,
    text: sentences.join('; '),
    otherCauses: all.flatMap(({ otherCauses = [] }) => otherCauses),
    symptoms: [...symptoms.values()],
    deadRoutes: mergeDeadRoutes(all),
    rulesOut: all.find(({ rulesOut }) => rulesOut)?.rulesOut,
    fix: all.map(({ fix }) => fix).reduce(bothFixes),
  };
}
