import type { ImageTarget } from './build-context.js';
import { sliceForTarget } from './stages.js';

/**
 * Any stage of the Dockerfile can have further Debian packages on top. They follow its name after dots:
 * `patroni-consul.faketime.pgbackrest`. So the Dockerfile needs no stage for each combination.
 */

/** A package of extensions has PostgreSQL's version in its name, and only the build knows that. */
const EXTENSION = 'ext-';
/** The languages that PostgreSQL itself brings have the version last. */
const LANGUAGES = ['plperl', 'plpython3', 'pltcl'];

/** What stands for the package `postgresql-N-<name>` among an image's packages. */
export function extensionPackage(name: string): string {
  return EXTENSION + name;
}

/** A package's name for apt, as a word of the shell. */
function aptName(packageName: string): string {
  if (!packageName.startsWith(EXTENSION)) return packageName;
  const [name, version] = [packageName.slice(EXTENSION.length), '$(ls /usr/lib/postgresql)'];
  return LANGUAGES.includes(name) ? `postgresql-${name}-${version}` : `postgresql-${version}-${name}`;
}

/** The stage of the Dockerfile that an image is made from. */
export function stageOf(target: ImageTarget): string {
  return target.replace(/\..*/, '');
}

/** The Dockerfile with a stage for each of these targets that has further packages. */
export function withPackageStages(dockerfile: string, targets: readonly ImageTarget[]): string {
  const added = targets.flatMap((target) => {
    const [stage = '', ...packages] = target.split('.');
    if (packages.length === 0) return [];
    const user =
      sliceForTarget(dockerfile, stage)
        .match(/^USER .*/gm)
        ?.at(-1) ?? 'USER root';
    const install = `apt-get update && apt-get install ${packages.map(aptName).join(' ')}`;
    return [
      `FROM ${stage} AS ${target}`,
      'USER root',
      `RUN ${install} && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin`,
      user,
    ];
  });
  return dockerfile + added.map((line) => `${line}\n`).join('');
}
