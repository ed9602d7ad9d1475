import {
  isNewerThanTables,
  NEWEST_KNOWN,
  PROGRAM_TITLES,
  type Program,
  type Running,
} from '../../cluster/components/known-bugs/bug.js';
import { releasesOf } from '../../cluster/components/known-bugs/find.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { notesOnBugs } from '../../rules/kinds/known-bugs.js';

/** What the page says of known bugs beside its warnings. */
export function limitsOfReleases(configuration: Configuration): string[] {
  const { software = { releases: {} }, proxy } = configuration;
  const programs: Program[] = proxy ? ['patroni', 'haproxy'] : ['patroni'];
  const unknown = programs.filter((program) => releasesOf(software, program).length === 0);
  const hint =
    `Known bugs of your ${unknown.map((program) => PROGRAM_TITLES[program]).join(' and ')} were not looked up. ` +
    `Name what you run: --running ${unknown.map((program) => `${program}=X.Y.Z`).join(',')}.`;
  return [...(unknown.length > 0 ? [hint] : []), ...notesOnBugs(configuration)];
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
