import type { RunResult } from '../../verdict/explain/run-result.js';
import type { Warning } from '../../rules/rule.js';
import { CHANGE_FAILED } from '../../run/steps/change.js';
import { byGravity, diagnose, type Diagnosis } from './diagnose.js';
import { findSpreadMs } from './spread.js';
import { conclude } from './findings.js';
import { compareObjectives, objectivesOf } from './objectives.js';
import { drillOutcomes, harmsOf, observationsOf, outcomeOf, resultsOf, type Ending } from './outcomes.js';
import type { Drill, Plan } from '../plan/plan.js';
import type { AuditResult, DrillOutcome, ObjectiveOutcome } from '../result.js';
import { bearsOn } from '../runbook/bearing.js';
import { changedTrial, keyWith, planChange, type Change } from '../runbook/change.js';
import { proofOf, type Proof } from '../runbook/proof.js';
import { describeBreak, regressionsOf, suspectsOf, type Before } from '../runbook/regressions.js';
import { judgeRehearsal, type RehearsalOutcome } from '../runbook/rehearsal.js';
import { writeRunbook } from '../runbook/runbook.js';
import { withUsersNames } from './users-names.js';
import type { Restrictions } from '../patch/combine-fixes.js';
import { sortByWarnings } from '../plan/forecast.js';
import type { FoundRun } from '../../verdict/report/run-index/run-index.js';

export const NO_CLUSTER = 'the twin forms no cluster';
const ACCEPTED = 'you have accepted this warning';

type Rehearsal = { result: RunResult; run: string } | { refusal: string };
type Conclusions = Pick<AuditResult, 'objectives' | 'findings' | 'warnings'> & ReturnType<typeof writeRunbook>;

/** What the runs of an audit have shown so far, and what follows from that. */
export class Knowledge {
  readonly endings = new Map<string, Ending>();
  /** By the id of their change. */
  readonly rehearsals = new Map<string, Rehearsal>();
  /** The fixes that were taken out, or whose warning is accepted, by their rule. */
  private readonly rejected = new Map<string, Proof>();
  private readonly changes = new Map<string, Change>();

  constructor(readonly plan: Plan) {
    for (const { about, accepted } of plan.warnings)
      if (accepted !== undefined) this.rejected.set(about, { status: 'not-tried', whyNotTried: ACCEPTED });
  }

  get drills(): DrillOutcome[] {
    return drillOutcomes(this.plan, this.endings);
  }

  private get before(): Before {
    const { drills, standard } = this.plan;
    const findDrill = (name: string): Drill | undefined => drills.find((one) => one.name === name);
    return {
      observations: observationsOf(this.drills),
      findSpreadMs: (name) => findSpreadMs(findDrill(name), standard),
    };
  }

  /** From a run that has got far enough to know them. */
  get versions(): AuditResult['versions'] {
    const all = resultsOf(this.endings).flatMap(({ versions }) => versions);
    return all.find(({ patroni }) => patroni !== '') ?? null;
  }

  /** The results of all runs, also of the rehearsals. */
  get results(): RunResult[] {
    const rehearsed = [...this.rehearsals.values()].flatMap((one) => ('result' in one ? one.result : []));
    return [...resultsOf(this.endings), ...rehearsed];
  }

  /** The runs on the unchanged cluster, for the index. */
  get runs(): FoundRun[] {
    return this.drills.flatMap(({ name, run: counted }) => {
      const ending = this.endings.get(name);
      const runs = ending && 'runs' in ending ? ending.runs : [];
      return runs.map(({ run, result }) => ({ path: run, hasReport: true, result, stands: run === counted }));
    });
  }

  /** The number of twins that have formed no cluster; 0 as soon as one has. */
  get unformed(): number {
    const unformed = this.drills.filter(({ name }) => {
      const ending = this.endings.get(name);
      return ending !== undefined && 'runs' in ending && ending.runs.some(({ result }) => result.noCluster);
    });
    const hasFormed = this.drills.some(
      ({ name, measures }) => measures.length > 0 && !unformed.some((one) => one.name === name),
    );
    return hasFormed ? 0 : unformed.length;
  }

  /** Those whose findings the change is meant to fix, and then those on which a changed setting bears. */
  drillsToRepeat({ made }: Change): Drill[] {
    const harms = harmsOf(this.drills).filter(({ kind }) => kind !== 'no-cluster');
    const isMade = ({ about }: Warning): boolean => made.some((one) => one.about === about);
    const unfixed = diagnose(this.plan.warnings, harms)
      .filter(({ warning, rivals }) => ![warning, ...rivals].some(isMade))
      .flatMap((one) => one.harms);
    const drills = sortByWarnings(this.plan.drills, made);
    const proving = drills.filter(({ name }) => harms.some((harm) => harm.drill === name && !unfixed.includes(harm)));
    const affected = drills.filter((drill) => made.some((fix) => bearsOn(fix, drill)));
    return [...new Set([...proving, ...affected])];
  }

  /**
   * The fixes of the warnings and findings. They are made in the order of the rules, so that the change which was
   * rehearsed beside the drills stays the same. Only where fixes exclude each other do those of the worst harms go first.
   */
  async change(): Promise<Change> {
    const confirmed = diagnose(this.plan.warnings, harmsOf(this.drills))
      .toSorted((a, b) => byGravity(a.harms[0], b.harms[0]))
      .map(({ warning }) => warning);
    const change = await this.changeOf(this.plan.warnings.filter((one) => !one.isGuess || confirmed.includes(one)));
    const isCrowdedOut = change.leftOut.some(
      ({ warning, isOption }) =>
        !isOption && confirmed.includes(warning) && !warning.fix?.edits.some(({ of }) => of === 'hand'),
    );
    if (!isCrowdedOut) return change;
    return this.changeOf([...new Set([...confirmed, ...this.plan.warnings.filter(({ isGuess }) => !isGuess)])]);
  }

  /** Takes the fixes that have not helped, or have broken what passed, out of the next change. Returns whether any were. */
  rejectUnhelpful(change: Change): boolean {
    const { size } = this.rejected;
    for (const [rule, proof] of this.proofs(change)) {
      if (proof.status === 'no-help' || proof.status === 'within-spread') this.rejected.set(rule, proof);
    }
    // One of those may be what has broken a drill, so the others get another round.
    if (this.rejected.size > size) return true;
    const regressions = regressionsOf(this.before, harmsOf(this.drillsAfter(change)));
    const diagnoses = diagnose(this.plan.warnings, harmsOf(this.drills));
    for (const [rule, proof] of suspectsOf(change, diagnoses, regressions)) this.rejected.set(rule, proof);
    return this.rejected.size > size;
  }

  /** Whether a twin can make a change, as far as that is known before any drill. */
  hasTwinFor({ operations }: Change): boolean {
    return !this.plan.usersStack && operations.length > 0;
  }

  /** Why a change cannot be rehearsed; undefined if it can. */
  obstacleTo({ operations }: Change): string | undefined {
    if (this.plan.usersStack) return 'a drill changes no setting; `audit` tries fixes on a twin';
    if (operations.length === 0) return 'it has no step that a twin can carry out';
    if (this.unformed > 0) return NO_CLUSTER;
    return this.drills.every(({ run }) => run === null) ? 'no twin has run' : undefined;
  }

  outcomeOf(change: Change): RehearsalOutcome {
    const rehearsal = this.rehearsalOf(change) ?? {
      refusal: this.obstacleTo(change) ?? 'the audit has not reached that stage',
    };
    if ('refusal' in rehearsal) return { status: 'not-tried', reason: rehearsal.refusal };
    const failed = this.drillsAfter(change).find(({ name }) => {
      const ending = this.endings.get(keyWith(change, name));
      return ending && 'runs' in ending && ending.runs.at(-1)?.result.aborted?.code === CHANGE_FAILED;
    });
    if (failed) return { status: 'failed', reason: `on the twin for ${failed.name}: ${failed.reason}` };
    return this.judgeRehearsal(rehearsal.result);
  }

  judgeRehearsal(result: RunResult): RehearsalOutcome {
    const { reason, ...outcome } = judgeRehearsal(result);
    return { ...outcome, ...(reason && { reason: withUsersNames(reason, this.plan.standard.configuration) }) };
  }

  async conclude(patchPath: string, isStatic = false): Promise<Conclusions> {
    const change = await this.change();
    const proofs = new Map([...this.proofs(change), ...this.rejected]);
    const { findings, warnings } = conclude(this.plan, this.drills, this.endings, { ...change, proofs });
    const rehearsal = this.rehearsalOf(change);
    const evidence = {
      outcome: this.outcomeOf(change),
      rehearsal: rehearsal && 'result' in rehearsal ? rehearsal : undefined,
      findings,
      remaining: harmsOf(this.drillsAfter(change)).toSorted(byGravity),
    };
    const { runbook, ...written } = writeRunbook(this.plan, change, evidence, patchPath);
    if (runbook?.status !== 'rehearsed')
      return {
        objectives: objectivesOf(this.plan, this.drills, isStatic),
        findings,
        warnings,
        ...written,
        ...(runbook && { runbook }),
      };
    const repeated = this.drillsToRepeat(change).map((drill) => this.outcomeAfter(change, drill));
    const unaffected = this.drills.filter(({ name }) => !repeated.some((one) => one.name === name));
    return {
      objectives: this.withAfter(change, repeated),
      findings,
      warnings,
      ...written,
      runbook: { ...runbook, repeated, remaining: [...runbook.remaining, ...harmsOf(unaffected)].toSorted(byGravity) },
    };
  }

  /** A drill on which no changed setting bears keeps its result. */
  private withAfter(change: Change, repeated: readonly DrillOutcome[]): ObjectiveOutcome[] {
    const drills = this.drills.map((before) => repeated.find(({ name }) => name === before.name) ?? before);
    const { standard, warnings } = change;
    return compareObjectives(
      this.plan,
      this.drills,
      { ...this.plan, standard, warnings, drills: this.plan.drills.map((one) => changedTrial(change, one).drill) },
      drills,
    );
  }

  /** Whether the user has chosen a warning's fix, or a missed objective needs it. `now`: after the fixes before it. */
  private isWanted(now: Warning, hasMissedInDrill: boolean): boolean {
    const { warnings, chosenFixes = [] } = this.plan;
    const isPredicted = ({ rulesOut, isGuess, symptoms = [] }: Warning): boolean =>
      rulesOut !== undefined || (!isGuess && symptoms.some(({ isExpected }) => isExpected));
    if (chosenFixes.includes(now.about) || isPredicted(now)) return true;
    // Another fix has ended the harm, as synchronous mode does that of a missing watchdog.
    const isCured =
      now.symptoms?.[0]?.isExpected === false && warnings.some((one) => one.about === now.about && isPredicted(one));
    return hasMissedInDrill && !isCured;
  }

  private async changeOf(warnings: readonly Warning[]): Promise<Change> {
    const wanted = warnings.filter(({ about }) => !this.rejected.has(about));
    const whyNot = ({ breaks, whyNotTried }: Proof): string =>
      breaks ? describeBreak(breaks) : (whyNotTried ?? 'it did not help');
    const refused = new Map([...this.rejected].map(([rule, proof]) => [rule, whyNot(proof)]));
    const harms = harmsOf(this.drills);
    const shown = diagnose(this.plan.warnings, harms).flatMap((one) =>
      one.harms.some(({ misses }) => misses) ? one.warning.about : [],
    );
    const restrictions: Restrictions = {
      refuse: ({ about }) => refused.get(about),
      mayTrade: (warning) => this.isWanted(warning, shown.includes(warning.about)),
    };
    const key = JSON.stringify([wanted.map(({ about }) => [about, shown.includes(about)]), ...refused.keys()]);
    const change = this.changes.get(key) ?? (await planChange(this.plan, wanted, restrictions));
    this.changes.set(key, change);
    return change;
  }

  /** One that began beside the drills says nothing where the twin forms no cluster. */
  private rehearsalOf({ id }: Change): Rehearsal | undefined {
    return this.unformed > 0 ? undefined : this.rehearsals.get(id);
  }

  private drillsAfter(change: Change): DrillOutcome[] {
    return this.plan.drills.map((drill) => this.outcomeAfter(change, drill));
  }

  private outcomeAfter(change: Change, drill: Drill): DrillOutcome {
    return outcomeOf(drill, this.endings.get(keyWith(change, drill.name)));
  }

  private proofs(change: Change): [rule: string, Proof][] {
    const diagnoses = diagnose(this.plan.warnings, harmsOf(this.drills));
    const { status, reason } = this.outcomeOf(change);
    const whyNot = status === 'failed' ? 'the runbook failed on the twin, so do not make this change yet' : reason;
    const comparison = { change, before: this.before, after: this.drillsAfter(change), whyNot };
    const isOpen = ({ warning: { fix, about } }: Diagnosis): boolean => fix !== undefined && !this.rejected.has(about);
    return diagnoses.filter(isOpen).map((one) => [one.warning.about, proofOf(one, comparison)]);
  }
}
