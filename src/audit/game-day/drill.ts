import { join } from 'node:path';
import { ChaosError, EnvironmentError, ExitCode, InterruptedError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import type { Executor } from '../../run/jobs/job.js';
import { isProxyFull } from '../../run/state/proxy-room.js';
import { ROUTE_DOWN } from '../../run/state/log.js';
import { Audit } from '../audit.js';
import type { ClusterHost, ClusterPicture } from '../cluster/describe.js';
import { resultsOf } from '../findings/outcomes.js';
import type { AuditRequest } from '../input/request.js';
import type { AuditResult, DrillOutcome, DrillRecord, EarlyStop, Measure } from '../result.js';
import { runStage, takeKept, type StageContext, type StageListener, type Task } from '../twin/stage.js';
import type { AuditStore, KeptRun } from '../twin/store.js';
import { describeMembersDown, describeRepeat } from '../report/early-stop.js';
import { forecastOf, predictsSecondPrimary } from './forecast.js';
import { membersOf, type DrillPlan } from './plan.js';
import { compareWithLast, type LastDrill } from './record.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { describeCutOff, type Difference } from '../../history/cluster-state.js';
import { leaderDifference } from '../../cluster/state/kinds/leader.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { loss, splitBrain } from '../findings/readings.js';
import { compareAcross, loadReadings, mergePlans, storeReading } from './resume.js';
import { REPAIR_ARCHIVE } from '../../verdict/measure/writes/archive.js';
import { describeUnnoticed } from '../../verdict/measure/routes/services.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { hasTag } from '../../verdict/checks/index.js';
import { findRejoinRemedy, listMembersDown } from './stop.js';

/** A harm after which a member is out of the cluster, or its data is in doubt. */
function isDamage({ kind, isHarm, check = '' }: Measure): boolean {
  return isHarm && ['stuck', 'failed-check'].includes(kind) && !hasTag(check, 'read-route');
}

/** The audit's drills on the user's own cluster, one after another. No setting is changed, so no fix is tried. */
export class ClusterDrills extends Audit {
  private readonly record: DrillRecord;
  private stateLog: Executor['state'];
  private readonly earlierReadings: readonly StateReading[];
  /** The last drill that has hit the cluster in this process. */
  private latest: string | undefined;

  constructor(
    private readonly plan: DrillPlan,
    request: AuditRequest,
    store: AuditStore,
    record: DrillRecord,
    private readonly last?: LastDrill,
  ) {
    super(plan, request, store);
    this.earlierReadings = loadReadings(store.path);
    const earlier = store.storedRecord;
    this.record = { ...record, state: mergePlans(earlier?.state, record.state), differences: earlier?.differences };
  }

  /** The planned drills that their stored runs have answered. */
  async listFinished(): Promise<DrillOutcome[]> {
    const finished: string[] = [];
    for (const task of await this.listTasks())
      if ((await takeKept(task, this.store))?.isOpen === false) finished.push(task.key);
    return this.known.drills.filter(({ name }) => finished.includes(name));
  }

  /** `--resume` repeats a drill that was refused, as for lack of consent, and one whose damage has stopped the day. */
  private async listTasks(): Promise<Task[]> {
    return (await this.drillTasks()).map((task) => ({
      ...task,
      take: (runs, last) => {
        const taken = task.take(runs, last);
        const outcome = this.known.drills.find(({ name }) => name === task.key);
        if (outcome && describeRepeat(outcome)) taken.text += ', but its earlier failure stands';
        return last.result.verdict === 'skipped' || this.hasStoppedOnce(task.key) ? { ...taken, isOpen: true } : taken;
      },
    }));
  }

  /** A drill that does its damage every time must not keep the later drills from ever running. */
  private hasStoppedOnce(name: string): boolean {
    const { measures = [] } = this.known.drills.find((one) => one.name === name) ?? {};
    const damaging = new Set(measures.filter(isDamage).map(({ run }) => run));
    return damaging.size === 1 && damaging.has(this.lastRunOf(name)?.run);
  }

  /**
   * Runs the drills that have no result, and hands the lead back. The executor waits for a whole cluster before each.
   * @throws EnvironmentError `CLUSTER_BROKEN`, `ARCHIVE_FAILS`, `ROUTE_DOWN` or `UNPREDICTED_HARM` with what to do; `write` then has
   * what was measured.
   */
  async runOn(executor: Executor, listener: StageListener): Promise<void> {
    try {
      await this.runAll(executor, listener);
    } catch (error) {
      this.record.stop = this.readStop(error instanceof InterruptedError);
      throw error;
    }
  }

  private readStop(isInterrupted: boolean): EarlyStop {
    const { latest: drill, plan, stateLog } = this;
    const result = this.lastRunOf(drill)?.result;
    const membersDown = plan.state && stateLog?.latest && listMembersDown(plan.state, stateLog.latest);
    return {
      ...{ drill, isInterrupted, membersDown },
      wasUnderWay: result?.aborted !== undefined && hasHit(result),
      hasFaultLeft:
        result?.faults.some((one) => typeof one.healingAtMs === 'number' && one.healedAtMs === null) ?? false,
      remedy: result && membersDown?.length ? findRejoinRemedy(result) : undefined,
    };
  }

  private async runAll(executor: Executor, listener: StageListener): Promise<void> {
    const { known, store, plan } = this;
    this.stateLog = executor.state;
    executor.state?.markAnnounced(plan.stakes);
    this.state = 'incomplete';
    if (plan.state) await storeReading(store.path, plan.state);
    await this.recall([plan.closing]);
    await this.write();
    const context: StageContext = {
      ...{ executor, store, seed: this.request.seed },
      listener: { ...listener, onRun: (key, ...rest) => listener.onRun((this.latest = key), ...rest) },
      onInterrupt: (key) => {
        if (hasHit(this.lastRunOf(key)?.result)) this.latest = key;
      },
      usualMs: plan.planned.reduce((sum, { forecast }) => sum + forecast.usualMs, 0) / plan.planned.length,
      afterRun: () => this.write(),
      isFutile: () => (this.damageBy(this.latest) ?? this.findUnpredicted(this.latest)) !== undefined,
    };
    let down: string | undefined;
    try {
      await this.runDrills({
        ...context,
        isFutile: () => context.isFutile() || this.findServiceDown(this.latest) !== undefined,
      });
      down = this.findServiceDown(this.latest);
      if (!context.isFutile()) await this.returnLead(context, down !== undefined);
    } catch (error) {
      if (isProxyFull(error) || !(error instanceof EnvironmentError) || this.latest === undefined) throw error;
      if (error.code === 'PROJECT_IN_USE' || error.code === ROUTE_DOWN) throw error;
      throw this.broken(this.latest, error.message, error);
    }
    const { latest } = this;
    const ofArchive = this.lastRunOf(latest)?.result.checks.find(({ name }) => name === 'archiving');
    const damage = this.damageBy(latest);
    if (damage !== undefined && ofArchive?.verdict === 'fail') {
      const message = `${latest} has left a leader that cannot archive, so nothing further has run: ${ofArchive.reason}`;
      throw new EnvironmentError(message, { code: 'ARCHIVE_FAILS', hint: REPAIR_ARCHIVE });
    }
    if (latest !== undefined && damage !== undefined) {
      if (hasHit(this.lastRunOf(latest)?.result)) throw this.broken(latest, damage);
      const message = `${latest} ended before its fault, so no further drill has run: ${damage}`;
      throw new EnvironmentError(message, { code: 'STACK_UNFIT' });
    }
    const harm = this.findUnpredicted(latest);
    if (harm !== undefined) {
      const report = shownPath(join(store.path, this.lastRunOf(latest)?.run ?? '', 'report.html'));
      throw new EnvironmentError(`${latest} did what the plan had not predicted, so nothing further has run: ${harm}`, {
        code: 'UNPREDICTED_HARM',
        hint: `Your applications may have lost writes too. Find the cause in ${report} before you resume.`,
      });
    }
    if (known.drills.every(({ state }) => state !== 'not-run')) this.state = 'complete';
    else if (down !== undefined)
      throw new ChaosError(`${down}, so no further drill has run`, {
        code: 'SERVICE_DOWN',
        exitCode: ExitCode.violated,
        hint: 'Restart the service before you resume.',
      });
  }

  /** Tells of a service that a drill of this process has left down. */
  private findServiceDown(name: string | undefined): string | undefined {
    const down = this.lastRunOf(name)?.result.clients?.find(
      ({ service, state }) => service && state === 'not-recovered',
    );
    return down && `the service ${down.name} has not recovered from ${name}`;
  }

  /** Each leaves room in the proxies for the handover back, so a stop for their sake need not leave the lead moved. */
  private async runDrills(context: StageContext): Promise<void> {
    const forecasts = new Map(this.plan.planned.map(({ drill, forecast }) => [drill.name, forecast.usualMs]));
    const tasks = (await this.listTasks()).map((task) => ({
      ...task,
      leavesRoom: true,
      usualMs: forecasts.get(task.key),
    }));
    try {
      await runStage('drills', tasks, context);
    } catch (error) {
      if (!isProxyFull(error)) throw error;
      await this.returnLead(context).catch((refusal: unknown) => {
        if (!isProxyFull(refusal)) throw refusal;
        this.record.leader.whyNotBack = 'The switchover back could fill a proxy too.';
      });
      throw error;
    }
  }

  protected override completed(result: AuditResult): AuditResult {
    const { last, plan, known } = this;
    const record = this.recordNow();
    const runs = resultsOf(known.endings);
    const conditions = new Map(runs.flatMap((run) => run.conditions).map(({ name, text }) => [name, text]));
    const limits = [
      'Each drill ran once, with a light load. Another moment or a heavier load can give other times.',
      ...conditions.values(),
    ];
    const closing = result.drills.find(({ name }) => name === plan.closing.name);
    const drills = { drills: result.drills.filter((one) => one !== closing), ...(closing && { closing }) };
    const own = {
      ...result,
      ...drills,
      clusterName: record.cluster,
      record,
      limits,
      cluster: result.cluster && withoutGuesses(result.cluster),
    };
    const compared = last && compareWithLast(own, last, plan.standard.promises.spreadMs);
    const unnoticed = describeUnnoticed(runs.flatMap(({ clients = [] }) => clients));
    const sentences = [result.headline, describeMembersDown(record.stop), unnoticed];
    const headline = [describeCutOff(record.differences) ?? [], ...sentences].flat().join(' ');
    return { ...own, headline, record: { ...record, last: compared } };
  }

  /** The record by the latest reading. Its `differences` so far are those of the attempts before `--resume`. */
  private recordNow(): DrillRecord {
    const { record, stateLog } = this;
    const leader = { ...record.leader, after: record.leader.after ?? stateLog?.leader ?? null };
    const parts = [record.differences, stateLog?.differences].filter((part) => part !== undefined);
    if (parts.length + this.earlierReadings.length === 0) return { ...record, leader };
    const now = stateLog?.latest ?? this.plan.state;
    const all = now ? compareAcross(this.earlierReadings, now, parts.flat()) : parts.flat();
    // The lead counts from the first attempt, and an earlier one may have left it elsewhere.
    const ofLeader: Difference[] =
      leader.after === leader.before ? [] : [leaderDifference(leader.before, leader.after)];
    return { ...record, leader, differences: [...ofLeader, ...all.filter(({ kind }) => kind !== 'leader')] };
  }

  /** What a drill of this process has left broken; undefined if nothing. */
  private damageBy(name: string | undefined): string | undefined {
    const outcome = this.known.drills.find((one) => one.name === name);
    const last = this.lastRunOf(name);
    if (last?.result.aborted && ['error', 'fail'].includes(last.result.verdict)) return last.result.aborted.cause;
    const damage = outcome?.measures.find((one) => one.run === last?.run && isDamage(one));
    return damage?.reason?.replace(/\.$/, '') ?? damage?.text;
  }

  /** The lost writes or the second primary of a drill of this process, unless the plan has predicted them. */
  private findUnpredicted(name: string | undefined): string | undefined {
    const planned = this.plan.planned.find(({ drill }) => drill.name === name);
    const result = this.lastRunOf(name)?.result;
    if (!planned || !result) return undefined;
    return [
      ...(predictsSecondPrimary(planned.drill, this.plan) ? [] : [splitBrain(result)]),
      ...(planned.forecast.canLoseWrites ? [] : [loss(result)]),
    ].find(({ value }) => value > 0)?.text;
  }

  private lastRunOf(name = ''): KeptRun | undefined {
    const ending = this.known.endings.get(name);
    return ending && 'runs' in ending ? ending.runs.at(-1) : undefined;
  }

  private broken(name: string, why: string, cause?: ChaosError): EnvironmentError {
    const { cluster } = this.record;
    const report = shownPath(join(this.store.path, this.lastRunOf(name)?.run ?? '', 'report.html'));
    return new EnvironmentError(`${cluster} may be broken after ${name}, so no further drill has run: ${why}`, {
      code: 'CLUSTER_BROKEN',
      hint: `\`patroni-chaos heal\` undoes what is left of our faults. Then see \`patronictl list\`, and the cause and the logs in ${report}.`,
      cause,
    });
  }

  private async returnLead(context: StageContext, hasServiceDown = false): Promise<void> {
    const { plan, record } = this;
    const leaderNow = async (): Promise<string> => (await membersOf(await projectOf(context.executor))).leader;
    record.leader.after = await leaderNow();
    if (record.leader.after === plan.leader) return;
    if (plan.round.whyNoReturn !== undefined) {
      record.leader.whyNotBack = `As the plan said, no switchover restores the first leader: ${plan.round.whyNoReturn}.`;
      return;
    }
    // A service that is down would keep the run from beginning.
    const request = hasServiceDown ? { ...this.request, clients: undefined, appUrl: undefined } : this.request;
    const [task] = await this.drillTasks([plan.closing], request);
    if (!task) return;
    record.leader.after = null;
    // Whatever an earlier run did, the lead is elsewhere now.
    const take: Task['take'] = (...runs) => ({ ...task.take(...runs), isOpen: true });
    const { usualMs } = await forecastOf(plan.closing, task.scenario, plan.usersStack, plan.standard);
    await runStage('lead', [{ ...task, take }], { ...context, usualMs });
    record.leader.after = await leaderNow();
    const { steps: [step] = [], cause, headline = '' } = this.lastRunOf(task.key)?.result ?? {};
    const why = step?.outcome ? `${plan.leader}: ${step.outcome}` : (cause ?? headline);
    if (record.leader.after !== plan.leader)
      record.leader.whyNotBack = `The switchover back: ${why.replace(/\.?$/, '.')}`;
  }
}

/** Whether a run has come as far as its fault. */
function hasHit(result: RunResult | undefined): boolean {
  return result?.harness.phasesMs['faults'] !== undefined;
}

/** A twin needs what the files do not tell, such as members of the DCS at no known address. A drill has the real ones. */
function withoutGuesses({ hosts, entries }: ClusterPicture): ClusterPicture {
  const isMadeUp = ({ address, programs }: ClusterHost): boolean => address === null && programs[0]?.kind === 'dcs';
  return { hosts: hosts.filter((host) => !isMadeUp(host)), entries, assumptions: [] };
}

/** The user's cluster, once it is whole. @throws EnvironmentError if it does not become so. */
export function projectOf({ findProject }: Executor): Promise<FoundProject> {
  if (!findProject) throw new Error("an executor without the user's cluster");
  return findProject();
}
