import type { RunResult } from '../judge/run-result.js';
import { CHANGE_FAILED } from '../run/change/change.js';
import { byGravity, diagnose, type Diagnosis } from './diagnose.js';
import type { Drill } from './drills.js';
import { conclude, standsApart } from './findings.js';
import { drillOutcomes, harmsOf, observationsOf, outcomeOf, type Ending } from './outcomes.js';
import type { Plan } from './plan.js';
import type { AuditResult, DrillOutcome, Observation } from './result.js';
import { keyWith, planChange, type Change } from './runbook/change.js';
import { proofOf, type Proof } from './runbook/proof.js';
import { judgeRehearsal, type RehearsalOutcome } from './runbook/rehearsal.js';
import { writeRunbook } from './runbook/runbook.js';

export const NO_CLUSTER = 'the twin forms no cluster';

type Conclusions = Pick<AuditResult, 'findings' | 'warnings'> & ReturnType<typeof writeRunbook>;

/** What the runs of an audit have shown so far, and what follows from that. */
export class Knowledge {
  readonly endings = new Map<string, Ending>();
  /** By the id of their change. */
  readonly rehearsals = new Map<string, { result: RunResult; run: string } | { refusal: string }>();
  /** The fixes that have not helped, by their rule. */
  private readonly rejected = new Map<string, Proof>();
  private readonly changes = new Map<string, Change>();

  constructor(readonly plan: Plan) {}

  get drills(): DrillOutcome[] {
    return drillOutcomes(this.plan, this.endings);
  }

  /** From a run that has got far enough to know them. */
  get versions(): AuditResult['versions'] {
    const all = [...this.endings.values()].flatMap((one) => ('result' in one ? one.result.versions : []));
    return all.find(({ patroni }) => patroni !== '') ?? null;
  }

  /** The number of twins that have formed no cluster; 0 as soon as one has. */
  get unformed(): number {
    const unformed = this.drills.filter(({ name }) => {
      const ending = this.endings.get(name);
      return ending !== undefined && 'result' in ending && ending.result.noCluster !== undefined;
    });
    const hasFormed = this.drills.some(
      ({ name, measures }) => measures.length > 0 && !unformed.some((one) => one.name === name),
    );
    return hasFormed ? 0 : unformed.length;
  }

  /** Those to run again on the changed twin. */
  get drillsWithFindings(): Drill[] {
    const harms = this.curable(this.drills).filter(({ kind }) => kind !== 'no-cluster');
    return this.plan.drills.filter(({ name }) => harms.some(({ drill }) => drill === name));
  }

  /** The fixes of the findings, the worst first, and then those of the other warnings. */
  async change(): Promise<Change> {
    const confirmed = diagnose(this.plan.warnings, harmsOf(this.drills)).toSorted((a, b) =>
      byGravity(a.harms[0], b.harms[0]),
    );
    const all = new Set([
      ...confirmed.map(({ warning }) => warning),
      ...this.plan.warnings.filter(({ isGuess }) => !isGuess),
    ]);
    const wanted = [...all].filter(({ about }) => !this.rejected.has(about));
    const key = wanted.map(({ about }) => about).join('\n');
    const change = this.changes.get(key) ?? (await planChange(this.plan, wanted));
    this.changes.set(key, change);
    return change;
  }

  /** Takes the fixes that have not helped out of the next change. Returns whether there were any. */
  rejectUnhelpful(change: Change): boolean {
    const { size } = this.rejected;
    for (const [rule, proof] of this.proofs(change)) {
      if (proof.status === 'no-help' || proof.status === 'within-spread') this.rejected.set(rule, proof);
    }
    return this.rejected.size > size;
  }

  /** Why a change cannot be rehearsed; undefined if it can. */
  obstacleTo({ operations }: Change): string | undefined {
    if (this.plan.input.stack.project) return 'your compose project is never changed';
    if (operations.length === 0) return 'no twin can make these changes';
    if (this.unformed > 0) return NO_CLUSTER;
    return this.drills.every(({ run }) => run === null) ? 'no twin has run' : undefined;
  }

  outcomeOf(change: Change): RehearsalOutcome {
    const rehearsal = this.rehearsals.get(change.id) ?? {
      refusal: this.obstacleTo(change) ?? 'the audit has not got that far',
    };
    if ('refusal' in rehearsal) return { status: 'not-tried', reason: rehearsal.refusal };
    const failed = this.drillsAfter(change).find(({ reason }) => reason?.toLowerCase().includes(CHANGE_FAILED));
    return failed
      ? { status: 'failed', reason: `on the twin for ${failed.name}: ${failed.reason}` }
      : judgeRehearsal(rehearsal.result);
  }

  async conclude(patchPath: string): Promise<Conclusions> {
    const change = await this.change();
    const proofs = new Map([...this.proofs(change), ...this.rejected]);
    const { findings, warnings } = conclude(this.plan, this.drills, this.endings, { made: change.made, proofs });
    const rehearsal = this.rehearsals.get(change.id);
    const evidence = {
      outcome: this.outcomeOf(change),
      rehearsal: rehearsal && 'result' in rehearsal ? rehearsal : undefined,
      findings,
      remaining: this.curable(this.drillsAfter(change)).toSorted(byGravity),
    };
    return { findings, warnings, ...writeRunbook(this.plan, change, evidence, patchPath) };
  }

  private curable(drills: readonly DrillOutcome[]): Observation[] {
    return harmsOf(drills).filter((harm) => standsApart(harm, this.plan) === undefined);
  }

  private drillsAfter(change: Change): DrillOutcome[] {
    return this.plan.drills.map((drill) => outcomeOf(drill, this.endings.get(keyWith(change, drill.name))));
  }

  private proofs(change: Change): [rule: string, Proof][] {
    const before = observationsOf(this.drills);
    const diagnoses = diagnose(this.plan.warnings, harmsOf(this.drills));
    const { status, reason } = this.outcomeOf(change);
    const whyNot = status === 'failed' ? 'the runbook failed on the twin, so do not make this change yet' : reason;
    const { spreadMs } = this.plan.standard.promises;
    const comparison = { change, diagnoses, before, after: this.drillsAfter(change), whyNot, spreadMs };
    const isOpen = ({ warning: { fix, about } }: Diagnosis): boolean => fix !== undefined && !this.rejected.has(about);
    return diagnoses.filter(isOpen).map((one) => [one.warning.about, proofOf(one, comparison)]);
  }
}
