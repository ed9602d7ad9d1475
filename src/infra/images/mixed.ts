import { createHash } from 'node:crypto';
import { buildImage } from './build.js';
import {
  contentHash,
  imageName,
  imageNames,
  tagOf,
  hasPostgresql,
  hasPatroni,
  suiteOfImage,
  type ImageTarget,
} from './build-context.js';
import { ensureImages, hasImage, wantedTargets, type ImageOptions, type StackImages } from './images.js';
import type { Packages } from '../../core/packages.js';
import {
  readVersionScript,
  VERSION_SCRIPTS,
  replaceableBy,
  upgradeScript,
  withParts,
  type ImagePart,
} from './parts.js';
import { packPatroniSource } from './patroni-source.js';
import type { Engine } from '../docker/engine.js';
import { hashBinary, isInImage, listBinaries, replaceBinary } from './binaries.js';
import { listMinorUpgradeParts, listPatroniParts, listPostgresqlParts, type Build } from './node-parts.js';

type MixOptions = Omit<ImageOptions, 'suite'>;

/**
 * The images of a stack with these packages; builds those that are missing. Where its programs come from several
 * places, these are the images of each suite under a common tag, with the programs replaced that come from elsewhere.
 * @throws as ensureImages, fetchRelease, hashBinary and packPatroniSource
 */
export async function ensurePackages(
  engine: Engine,
  packages: Packages,
  options: MixOptions = {},
): Promise<StackImages> {
  const { suite, versions, patroniSource, ...upgrades } = packages;
  if (patroniSource === undefined && Object.keys({ ...versions, ...upgrades }).length === 0) {
    return ensureImages(engine, { ...options, suite });
  }
  const startedAt = performance.now();
  const source = patroniSource === undefined ? null : await packPatroniSource(patroniSource);
  const tag = tagOf(mixHash(withHashedBinaries(packages, engine), source, options.composeDir));
  const targets = wantedTargets(options);
  const build = { engine, packages, options };
  const isThere = await Promise.all(targets.map((target) => hasImage(engine, imageName(target, tag))));
  const missing = targets.filter((_target, index) => !isThere[index]);
  // Fetched first and only once, since several images may need them.
  const patroni = missing.some(hasPatroni) ? await listPatroniParts(build, source) : [];
  const postgresql = missing.some(hasPostgresql) ? await listPostgresqlParts(build) : [];
  const make = (target: ImageTarget): Promise<void> => {
    const parts = [...(hasPostgresql(target) ? postgresql : []), ...(hasPatroni(target) ? patroni : [])];
    return makeImage(build, target, tag, parts);
  };
  await Promise.all(missing.map(make));
  const built = missing.map((target) => imageName(target, tag));
  const builtMs = built.length === 0 ? 0 : performance.now() - startedAt;
  return { names: imageNames(tag), tag, ready: targets, built, builtMs };
}

/** Makes an image from that of a single suite, with these parts and the user's binaries. */
async function makeImage(build: Build, target: ImageTarget, tag: string, given: readonly ImagePart[]): Promise<void> {
  const { engine, packages, options } = build;
  const suite = suiteOfImage(packages, target);
  const from = imageName(target, (await ensureImages(engine, { ...options, suite, targets: [target] })).tag);
  const parts = [...given];
  const binaries = listBinaries(packages).filter((binary) => isInImage(binary, target));
  if (binaries.length > 0) {
    const { Config } = await engine.docker.getImage(from).inspect();
    parts.push({ lines: ['USER root'] }, ...binaries.map(replaceBinary), { lines: [`USER ${Config.User || 'root'}`] });
  }
  const buildWith = async (name: string, more: readonly ImagePart[]): Promise<void> => {
    const context = await withParts(target, from, [...parts, ...more]);
    await buildImage(engine, { target, name, context, suite, log: options.log, signal: options.signal });
  };
  const image = imageName(target, tag);
  if (packages.minorUpgrade && hasPatroni(target)) {
    const newer = `${image}-newer`;
    await buildWith(newer, await listMinorUpgradeParts(build));
    await buildWith(image, [replaceableBy(newer)]);
  } else if (parts.length > 0) {
    await buildWith(image, []);
  } else {
    await engine.docker.getImage(from).tag({ repo: image.replace(/:.*/, ''), tag });
  }
}

/** The images depend on the content of a binary, and not on its path. @throws as hashBinary */
function withHashedBinaries(packages: Packages, { architecture }: Engine): Packages {
  const hashes = listBinaries(packages).map((binary) => [binary.program, hashBinary(binary, architecture)] as const);
  return { ...packages, versions: { ...packages.versions, ...Object.fromEntries(hashes) } };
}

function mixHash(packages: Packages, source: Buffer | null, composeDir: string | undefined): string {
  const { suite, versions = {}, patroniUpgrade, postgresqlUpgrade, minorUpgrade } = packages;
  const hash = createHash('sha256').update(contentHash(composeDir, suite));
  for (const script of VERSION_SCRIPTS) hash.update(readVersionScript(script));
  if (patroniUpgrade) hash.update(`to patroni ${patroniUpgrade} ${upgradeScript('patroni')}`);
  if (postgresqlUpgrade) {
    const scripts = upgradeScript('postgresql') + upgradeScript('new-cluster');
    hash.update(`to postgresql ${postgresqlUpgrade} ${scripts}`);
  }
  if (minorUpgrade) hash.update(`to newer ${upgradeScript('security-updates')}`);
  for (const [program, from] of Object.entries(versions).sort()) hash.update(` ${program} ${from}`);
  return (source ? hash.update(source) : hash).digest('hex');
}
