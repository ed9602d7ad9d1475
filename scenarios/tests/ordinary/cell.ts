/** The four scenarios with the tag `core`, and `leader-kill`. */
type Core = 'leader-kill' | 'leader-stop' | 'leader-network-loss' | 'patroni-kill' | 'etcd-quorum-loss';

/** Rows of the acceptance test that only some set-ups run. */
type Further = 'haproxy-kill' | 'replica-promoted' | 'leader-site-loss' | 'other-site-loss';

/** Failures in which no leader key expires. */
type Tight = 'postmaster-kill' | 'switchover' | 'replica-network-loss';

type Scenario = Core | Further | Tight;

/** A line of the files that match `file`, or a setting that they lack. */
export type Line = { file: RegExp; text: string } | { lacks: string };

/** The right answer to one run, as it follows from the files. */
export interface Answer {
  verdict: 'pass' | 'fail' | 'inconclusive';
  /**
   * The range of the measured and of the worst write outage, in seconds.
   * `endless`: only the heal ends it. `cut-short`: it outlasts the heal too, so the run ends first.
   */
  outage: readonly [number, number] | 'endless' | 'cut-short';
  /** A result other than a pass has to name it. By default, it is the set-up's. */
  line?: Line;
  /** By default, the set-up's. */
  limit?: string;
}

/** An answer whose printed fix is followed, with the verdict after it. */
type Followed = Answer & Pick<Cell, 'afterFix'>;

/** One mistake, which replaces `from` with `to` in the files that match `file`. */
interface Mistake extends Omit<Answer, 'verdict'>, Pick<Followed, 'afterFix'> {
  file: RegExp;
  from: string | RegExp;
  to: string;
}

export interface Setup {
  limit: string;
  /** The router that the applications' connections take, as run.json names it. */
  router: string;
  /** The line that decides most of the sound set-up's results. */
  line: Line;
  sound: Readonly<Record<'leader-kill', Answer> & Partial<Record<Scenario, Followed>>>;
  /** It makes `leader-kill` fail. The deciding line is the changed one, unless `line` names another. */
  mistake?: Mistake;
  /** Further mistakes by their names, each with the scenario that it fails. */
  planted?: Readonly<Record<string, Mistake & { scenario: Scenario }>>;
  /** Limits that the sound files miss because of their timers. */
  tight?: Partial<Record<Tight, Required<Omit<Answer, 'verdict'>>>>;
}

/** One run of the table. */
export interface Cell extends Required<Answer> {
  /** Such as `vip-manager/leader-stop` or `vip-manager/mistake`. */
  name: string;
  setup: string;
  scenario: Scenario;
  router: string;
  mistake?: Mistake;
  /** The verdict of the same question after the result's fix. Absent: the fix is not followed. */
  afterFix?: Answer['verdict'];
}

export function listCells(table: Readonly<Record<string, Setup>>): Cell[] {
  return Object.entries(table).flatMap(([setup, { sound, mistake, planted, tight = {}, ...shared }]): Cell[] => [
    ...Object.entries(sound).map(([scenario, answer]) => ({
      ...shared,
      ...answer,
      name: `${setup}/${scenario}`,
      setup,
      scenario: scenario as Scenario,
    })),
    ...Object.entries({
      ...(mistake && { mistake: { ...mistake, scenario: 'leader-kill' as const } }),
      ...planted,
    }).map(([name, one]): Cell => ({
      ...shared,
      name: `${setup}/${name}`,
      setup,
      scenario: one.scenario,
      limit: one.limit ?? shared.limit,
      mistake: one,
      verdict: 'fail',
      outage: one.outage,
      line: one.line ?? { file: one.file, text: one.to },
      afterFix: one.afterFix ?? sound['leader-kill'].verdict,
    })),
    ...Object.entries(tight).map(([scenario, answer]): Cell => ({
      ...shared,
      ...answer,
      name: `${setup}/${scenario}`,
      setup,
      scenario: scenario as Scenario,
      verdict: 'fail',
      afterFix: 'pass',
    })),
  ]);
}
