import {
  fixAfter,
  isNewerThanTables,
  presenceIn,
  PROGRAM_TITLES,
  referencesOf,
  releaseIn,
  type KnownBug,
  type Presence,
  type Program,
  type Running,
  type Setup,
  type Software,
} from './bug.js';
import { KNOWN_BUGS } from './table.js';

export interface FoundBug {
  bug: KnownBug;
  release: string;
  presence: Exclude<Presence, 'absent'>;
}

export function statedReleases(running: Running = {}): Software['releases'] {
  return Object.fromEntries((Object.keys(PROGRAM_TITLES) as Program[]).map((name) => [name, [running[name]]]));
}

/** The known releases of a program. */
export function releasesOf({ releases }: Software, program: Program): string[] {
  return (releases[program] ?? []).flatMap((text) => releaseIn(text) ?? []);
}

/** The bug, if these releases have or may have it, and the settings do not rule it out. An unknown release has none. */
export function findBug(bug: KnownBug, setup: Setup): FoundBug | undefined {
  const found = (presence: FoundBug['presence']): FoundBug | undefined => {
    const release = releasesOf(setup, bug.program).find((one) => presenceIn(bug, one) === presence);
    return release === undefined ? undefined : { bug, release, presence };
  };
  return bug.exposedBy?.holds(setup) === false ? undefined : (found('present') ?? found('unestablished'));
}

export function findBugs(setup: Setup): FoundBug[] {
  return KNOWN_BUGS.flatMap((bug) => findBug(bug, setup) ?? []);
}

/** Release, settings, effect and fix, without a full stop. */
export function describeBug({ bug, release, presence }: FoundBug): string {
  const doubt = isNewerThanTables(bug.program, release)
    ? 'it is newer than the table of known bugs'
    : 'not established for this release';
  const has = presence === 'present' ? 'has a known bug' : `may have a known bug (${doubt})`;
  const fixed = fixAfter(bug, release);
  const source = `${referencesOf(bug).at(-1)?.name}, ${fixed ? `fixed in ${fixed}` : 'no fix is known'}`;
  const settings = bug.exposedBy ? `with ${bug.exposedBy.text}, ` : '';
  return `${PROGRAM_TITLES[bug.program]} ${release} ${has}: ${settings}${bug.effect} (${source})`;
}

export function describeRemedy({ bug, release }: FoundBug): string {
  const fixed = fixAfter(bug, release);
  return [fixed && `Upgrade ${PROGRAM_TITLES[bug.program]} to ${fixed} or later.`, bug.workaround]
    .filter(Boolean)
    .join(' ');
}
