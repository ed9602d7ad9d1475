import {
  isNewerThanTables,
  NEWEST_KNOWN,
  PROGRAM_TITLES,
  type Program,
  type Running,
} from '../../cluster/components/known-bugs/bug.js';
import { findBugs, releasesOf } from '../../cluster/components/known-bugs/find.js';
import { FROZEN_CONNECTIONS } from '../../cluster/components/known-bugs/table.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { notesOnBugs } from '../../rules/kinds/known-bugs.js';

type Run = Pick<RunResult, 'knownBugs' | 'projectOptions'>;

/**
 * Whether a bug that a run names is only the twin's: the user's release is another or unknown, or the twin's settings
 * are not theirs. A compose project is no twin.
 */
export function isBugOfTwin(
  id: string | undefined,
  { projectOptions }: Run,
  { software, patroni }: Configuration,
): boolean {
  if (id === undefined || projectOptions !== undefined) return false;
  const own = software ? findBugs({ ...software, patroni }) : [];
  // For a named release that may freeze connections, the twin runs without our filter, and a hang counts.
  return !own.some(({ bug, presence }) => bug.id === id && (presence === 'present' || bug === FROZEN_CONNECTIONS));
}

/** What the page says of known bugs beside its warnings. */
export function limitsOfReleases(configuration: Configuration, runs: readonly Run[]): string[] {
  const { software = { releases: {} }, proxy } = configuration;
  const programs: Program[] = proxy ? ['patroni', 'haproxy'] : ['patroni'];
  const unknown = programs.filter((program) => releasesOf(software, program).length === 0);
  const hint =
    `Known bugs of your ${unknown.map((program) => PROGRAM_TITLES[program]).join(' and ')} were not looked up. ` +
    `Name what you run: --running ${unknown.map((program) => `${program}=X.Y.Z`).join(',')}.`;
  const ofTwin = runs.flatMap((run) =>
    run.knownBugs
      .filter(
        ({ id, isShown, mayExplain }) => (isShown || mayExplain.length > 0) && isBugOfTwin(id, run, configuration),
      )
      .map(
        ({ text, isShown }) =>
          `The twin's ${text} It ${isShown ? 'showed' : 'may have occurred'} in a drill, and is not known to be in your cluster.`,
      ),
  );
  return [...(unknown.length > 0 ? [hint] : []), ...notesOnBugs(configuration), ...new Set(ofTwin)];
}

/** One line for each of the user's releases that the tables of bugs and settings do not reach. */
export function limitsOfTables(running: Running = {}): string[] {
  const titles = { ...PROGRAM_TITLES, postgresql: 'PostgreSQL', pgbouncer: 'PgBouncer' };
  return (Object.keys(titles) as (keyof Running)[]).flatMap((program) => {
    const release = running[program];
    if (release === undefined || !isNewerThanTables(program, release)) return [];
    const tables = `our tables, which end at ${NEWEST_KNOWN[program]}`;
    return `${titles[program]} ${release} is newer than ${tables}: its bugs and its changes of behaviour are not known.`;
  });
}
