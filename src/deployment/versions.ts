import { isSince, PATRONI_IN } from '../cluster/components/patroni/versions.js';
import {
  expectOrigin,
  findOrigin,
  findPatroniRelease,
  findPostgresqlMajor,
  isSuite,
  type Origin,
  type Packages,
  DEFAULT_SUITE,
  HAPROXY_IN,
  POSTGRESQL_IN,
  SUITES,
  type Suite,
} from '../core/packages.js';
import type { MemberIdentity } from '../cluster/components/patroni/discover.js';
import type { Substitutes } from '../cluster/source/source.js';
import { BIN_DIR_VERSION, HAPROXY_VERSION, STATED_RELEASE, type Change } from '../cluster/topology/changes.js';
import { branchOf, presenceIn, type Running } from '../cluster/components/known-bugs/bug.js';
import { FROZEN_CONNECTIONS } from '../cluster/components/known-bugs/table.js';
import { parseOrigin } from '../cluster/topology/origins.js';
import { findPairProblem } from '../cluster/topology/versions.js';
import type { BinDirVersion } from './programs/patroni/bin-dir.js';

interface StackPackages {
  suite: Suite;
  versions?: Partial<Record<string, string>> | undefined;
  changes?: Change[] | undefined;
}

/** What a cluster has told of its versions, and for the rest what its user has stated. */
export function runningOf(told: Running, stated: Running = {}): Running {
  return { ...stated, patroni: told.patroni ?? stated.patroni, postgresql: told.postgresql ?? stated.postgresql };
}

/** The releases that a cluster has told, PostgreSQL's with its minor version. */
export function readToldReleases(cluster: Pick<MemberIdentity, 'versions' | 'serverVersion'> | undefined): Running {
  const { versions = {}, serverVersion = 0 } = cluster ?? {};
  if (serverVersion < 100_000) return versions;
  return { ...versions, postgresql: `${Math.floor(serverVersion / 10_000)}.${serverVersion % 10_000}` };
}

/** The packages with the versions of a cluster, or else with the nearest ones, and how those differ. */
export function nearestPackages(told: Running, stated?: Running, substitutes: Substitutes = {}) {
  const running = runningOf(told, stated);
  const findOwn = (program: keyof Substitutes): Origin | undefined => {
    const release = substitutes[program] ? substitutes[program].release : running[program];
    return release === undefined ? undefined : parseOrigin(program, release);
  };
  const suite = chooseSuite(running, findOwn('postgresql'));
  const postgresql = findOwn('postgresql') ?? suite;
  const origins = {
    postgresql,
    patroni: choosePatroni(running.patroni, findOwn('patroni'), { suite, versions: { postgresql } }),
    haproxy: running.haproxy === undefined ? suite : suiteWithHaproxy(running.haproxy),
  };
  const changes = COMPARED.flatMap(({ program, title, packaged, ...named }): Change[] => {
    const [wanted, origin] = [running[program], origins[program]];
    if (wanted === undefined || wanted === (isSuite(origin) ? packaged[origin] : origin)) return [];
    const taken = isSuite(origin)
      ? `the nearest version that Debian has is ${packaged[origin]}`
      : `the twin has the newest ${origin}`;
    const reason = new Map(Object.entries(substitutes)).get(program)?.why;
    const why = `changed: ${reason === undefined ? '' : `${reason}, and `}${taken}`;
    const at = told[program] === undefined ? STATED_RELEASE : 'GET /patroni';
    return [
      {
        at,
        was: `${title} ${wanted}`,
        why,
        kind: 'equivalent',
        routine: false,
        ...named,
      },
    ];
  });
  const others = Object.entries(origins).filter(([, origin]) => origin !== suite);
  return { suite, ...(others.length > 0 && { versions: Object.fromEntries(others) }), changes };
}

type NearestPackages = ReturnType<typeof nearestPackages>;

/**
 * The packages with the PostgreSQL that `bin_dir` names, if the twin can have that. A path says nothing about the other
 * programs, so those stay as they are.
 */
export function applyBinDirVersion(
  packages: NearestPackages,
  { major, at }: BinDirVersion,
  substitute: Substitutes['postgresql'],
): NearestPackages {
  const release = substitute ? substitute.release : major;
  const origin = release === undefined ? undefined : parseOrigin('postgresql', release);
  const wanted = { ...packages, versions: { ...packages.versions, postgresql: origin ?? packages.suite } };
  const pair = { patroni: findPatroniRelease(wanted), postgresql: String(findPostgresqlMajor(wanted)) };
  const fits = findPairProblem(pair) === null;
  const taken = fits && origin !== undefined && origin !== packages.suite ? wanted : packages;
  const takenMajor = String(findPostgresqlMajor(taken));
  const reason = substitute?.why ?? (fits ? 'it cannot be fetched' : `Patroni ${pair.patroni} cannot run it`);
  const isKept = takenMajor === major;
  const change: Change = {
    at,
    was: `PostgreSQL ${major}`,
    why: isKept ? 'kept: bin_dir names this version' : `changed: ${reason}, so the twin has PostgreSQL ${takenMajor}`,
    kind: 'equivalent',
    name: BIN_DIR_VERSION,
    routine: isKept,
  };
  return { ...taken, changes: [...packages.changes, change] };
}

const COMPARED = [
  { program: 'postgresql', title: 'PostgreSQL', packaged: POSTGRESQL_IN },
  { program: 'patroni', title: 'Patroni', packaged: PATRONI_IN },
  { program: 'haproxy', title: 'HAProxy', packaged: HAPROXY_IN, name: HAPROXY_VERSION },
] as const;

/** `own` is the origin of the user's PostgreSQL, if the twin can have that. */
function chooseSuite({ patroni, postgresql }: Running, own: Origin | undefined): Suite {
  if (postgresql === undefined) return patroni === undefined ? DEFAULT_SUITE : suiteWithPatroni(patroni);
  const major = Number.parseInt(postgresql, 10);
  const nearest = suiteWithPostgresql(major);
  return own === undefined || Number(POSTGRESQL_IN[nearest]) === major ? nearest : DEFAULT_SUITE;
}

function choosePatroni(release: string | undefined, own: Origin | undefined, packages: Packages): Origin {
  const { suite } = packages;
  // An old PostgreSQL is no sign of an old Patroni.
  if (release === undefined) return SUITES.indexOf(suite) < SUITES.indexOf(DEFAULT_SUITE) ? DEFAULT_SUITE : suite;
  const postgresql = String(findPostgresqlMajor(packages));
  const fits = (patroni: string): boolean => findPairProblem({ patroni, postgresql }) === null;
  if (own !== undefined && fits(release)) return own;
  const fromNearest = SUITES.slice(SUITES.indexOf(suiteWithPatroni(release)));
  return fromNearest.find((one) => fits(PATRONI_IN[one])) ?? suite;
}

/** The user's files of etcd are translated for the release of the default suite. */
export function withEtcdOfTwin<Packages extends { suite: Suite; versions?: object }>(packages: Packages): Packages {
  const isOlder = SUITES.indexOf(packages.suite) < SUITES.indexOf(DEFAULT_SUITE);
  return isOlder ? { ...packages, versions: { ...packages.versions, etcd: DEFAULT_SUITE } } : packages;
}

/** A stack whose stated programs have those releases, or the nearest. The others stay as they are. */
export function withNearestPackages<Stack extends StackPackages>(
  stack: Stack,
  stated: Running,
  substitutes?: Substitutes,
): Stack {
  const from = (program: string): Origin => findOrigin(stack, program);
  const [patroni, postgresql] = [from('patroni'), from('postgresql')];
  const own = {
    patroni: isSuite(patroni) ? PATRONI_IN[patroni] : patroni,
    postgresql: isSuite(postgresql) ? POSTGRESQL_IN[postgresql] : postgresql,
  };
  const { suite, versions, changes } = nearestPackages({}, { ...own, ...stated }, substitutes);
  const nearest = { postgresql: suite, patroni: suite, ...(stated.haproxy && { haproxy: suite }), ...versions };
  const moved = Object.entries(nearest).filter(
    ([program, to]) => (program in stated ? to : expectOrigin(program, to)) !== from(program),
  );
  return {
    ...stack,
    ...(moved.length > 0 && { versions: { ...stack.versions, ...Object.fromEntries(moved) } }),
    ...(changes.length > 0 && { changes: [...(stack.changes ?? []), ...changes] }),
  };
}

/** The twin of an HAProxy that is known to have the bug of frozen connections keeps it. */
export function settingsForRelease({ haproxy }: Running = {}): { haproxyWorkaround?: false } {
  const isSound = haproxy === undefined || presenceIn(FROZEN_CONNECTIONS, haproxy) !== 'present';
  return isSound ? {} : { haproxyWorkaround: false };
}

/** That branch or the next, which reads the older one's file; but one with the bug for a release that has it. */
function suiteWithHaproxy(version: string): Suite {
  const freezes = (release: string): boolean => presenceIn(FROZEN_CONNECTIONS, release) === 'present';
  const fits = (own: string): boolean => (freezes(version) ? freezes(own) : isSince(own, branchOf(version)));
  return SUITES.find((suite) => fits(HAPROXY_IN[suite])) ?? 'forky';
}

/** The release with that PostgreSQL or the next one; the newest release where there is none. */
function suiteWithPostgresql(version: number): Suite {
  return SUITES.find((suite) => Number(POSTGRESQL_IN[suite]) >= version) ?? 'forky';
}

/** The release with that Patroni, down to its minor version, or with the last one before it; else the oldest. */
function suiteWithPatroni(version: string): Suite {
  const same = SUITES.find((suite) => branchOf(PATRONI_IN[suite]) === branchOf(version));
  return same ?? SUITES.findLast((suite) => isSince(version, PATRONI_IN[suite])) ?? SUITES[0];
}
