import type { Engine } from '../docker/engine.js';
import { runHelper } from '../docker/helper-container.js';
import { newRunOwner, runLabelOf } from '../docker/labels.js';
import { ensureImages, type ImageOptions } from './images.js';
import {
  expectOrigin,
  findChoice,
  findOrigin,
  findPostgresqlMajor,
  isOfRelease,
  isSuite,
  type Origin,
  type Packages,
  type Suite,
} from '../../core/packages.js';
import { suiteOfImage } from './build-context.js';
import {
  addFetchedPostgresql,
  installFetchedPatroni,
  newerPatroni,
  olderPostgresql,
  otherPatroni,
  removePostgresql,
  securityUpdates,
  useOldestPostgresql,
  type ImagePart,
} from './parts.js';
import { fetchRelease } from './releases.js';

/** The stack whose images are being built. */
export interface Build {
  engine: Engine;
  packages: Packages;
  options: Omit<ImageOptions, 'suite'>;
}

/** What the image of a node needs for its Patroni, beside its own suite's. `source` is the archive of a checkout. */
export async function listPatroniParts(build: Build, source: Buffer | null): Promise<ImagePart[]> {
  const { engine, packages, options } = build;
  const origin = await locatePatroni(build, findChoice(packages, 'patroni'));
  const upgrade = packages.patroniUpgrade && (await locatePatroni(build, packages.patroniUpgrade));
  const parts: ImagePart[] = [];
  if (source) parts.push(otherPatroni(source));
  else if (!isSuite(origin)) parts.push(installFetchedPatroni(await fetchRelease(engine, 'patroni', origin, options)));
  else if (origin !== suiteOfImage(packages, 'patroni')) parts.push(otherPatroni(await ensureNode(build, origin)));
  if (isSuite(upgrade)) parts.push(newerPatroni(await ensureNode(build, upgrade), false));
  else if (upgrade) parts.push(newerPatroni(await fetchRelease(engine, 'patroni', upgrade, options), true));
  return parts;
}

/** What the image of a node needs for its PostgreSQL, and for the one that it upgrades to. */
export async function listPostgresqlParts(build: Build): Promise<ImagePart[]> {
  const { engine, packages, options } = build;
  const suite = suiteOfImage(packages, 'patroni');
  const choices = [findChoice(packages, 'postgresql'), packages.postgresqlUpgrade].filter((one) => one !== undefined);
  const added: ImagePart[] = [];
  for (const chosen of choices) {
    const origin = await locatePostgresql(build, chosen);
    if (origin === suite) continue;
    if (isSuite(origin)) added.push(olderPostgresql(await ensureNode(build, origin)));
    else added.push(addFetchedPostgresql(await fetchRelease(engine, 'postgresql', origin, options)));
  }
  if (added.length === 0) return [];
  const needsOwn = added.length < choices.length;
  return [...(needsOwn ? [] : [removePostgresql()]), ...added, useOldestPostgresql()];
}

/** What makes the newer image of `minorUpgrade` from that of a node. */
export async function listMinorUpgradeParts({ engine, packages, options }: Build): Promise<ImagePart[]> {
  if (isSuite(findOrigin(packages, 'postgresql'))) return [securityUpdates()];
  const major = String(findPostgresqlMajor(packages));
  const newest = await fetchRelease(engine, 'postgresql', major, options);
  return [{ lines: [`RUN rm -r /usr/lib/postgresql/${major}`] }, addFetchedPostgresql(newest)];
}

/** Returns a suite whose Patroni is the chosen one, or else the release to fetch. */
async function locatePatroni(build: Build, chosen: Origin): Promise<Origin> {
  const expected = expectOrigin('patroni', chosen);
  if (isSuite(chosen) || !isSuite(expected)) return chosen;
  return (await isPackaged(build, expected, 'patroni', chosen)) ? expected : chosen;
}

/** Returns a suite whose PostgreSQL is the chosen one, or else the release to fetch. */
async function locatePostgresql(build: Build, chosen: Origin): Promise<Origin> {
  if (isSuite(chosen)) return chosen;
  const expected = expectOrigin('postgresql', chosen);
  const suite = isSuite(expected) ? expected : suiteOfImage(build.packages, 'patroni');
  return (await isPackaged(build, suite, 'postgres', chosen)) ? suite : chosen;
}

/** Whether a suite's program is of that release. It depends on the mirror and the day, so only the image knows. */
async function isPackaged(
  build: Build,
  suite: Suite,
  command: 'patroni' | 'postgres',
  release: string,
): Promise<boolean> {
  const helper = { image: await ensureNode(build, suite), runId: runLabelOf(newRunOwner(false)) };
  const answer = await runHelper(build.engine.docker, { ...helper, script: `${command} --version` });
  return answer.split(/\s/).some((word) => isOfRelease(word, release));
}

async function ensureNode({ engine, options }: Build, suite: Suite): Promise<string> {
  return (await ensureImages(engine, { ...options, suite, targets: ['patroni'] })).names.patroni;
}
