/**
 * The Dockerfile without the stages that `target` does not need. The classic builder runs every stage above its target,
 * so with the whole file images are built one after another. With slices, every engine builds all of them at once.
 * @throws Error when there is no such stage.
 */
export function sliceForTarget(dockerfile: string, target: string): string {
  const needed = stagesFor(dockerfile, target);
  const { preamble, stages } = split(dockerfile);
  return preamble + stages.filter((text) => needed.includes(nameOf(text))).join('');
}

/**
 * The names of `target` and of all stages that it is made from.
 * @throws Error when there is no such stage.
 */
function stagesFor(dockerfile: string, target: string): string[] {
  const byName = new Map(split(dockerfile).stages.map((text) => [nameOf(text), text]));
  const needed = new Set<string>();
  const need = (name: string) => {
    const text = byName.get(name);
    if (text === undefined || needed.has(name)) return;
    needed.add(name);
    for (const other of referencesOf(text)) need(other);
  };
  need(target);
  if (needed.size === 0) throw new Error(`the Dockerfile has no stage ${target}`);
  return [...needed];
}

/**
 * Builds `targets` at the same time, each after the stages that it shares with another one. The classic builder would
 * make a shared stage once for each build, and later builds would find only one of the copies in its cache.
 */
export async function buildInOrder(
  dockerfile: string,
  targets: readonly string[],
  build: (stage: string) => Promise<void>,
): Promise<void> {
  const needed = targets.flatMap((target) => stagesFor(dockerfile, target));
  const isShared = (stage: string) => needed.indexOf(stage) !== needed.lastIndexOf(stage);
  const begun = new Map<string, Promise<void>>();
  const buildOnce = (stage: string): Promise<void> => {
    const before = stagesFor(dockerfile, stage).filter((other) => other !== stage && isShared(other));
    const built = begun.get(stage) ?? Promise.all(before.map(buildOnce)).then(() => build(stage));
    begun.set(stage, built);
    return built;
  };
  await Promise.all(targets.map(buildOnce));
}

/** The Dockerfile for a suite. The base image of Debian 11 names sources that have left the mirrors. */
export function forSuite(dockerfile: string, suite: string): string {
  if (suite !== 'bullseye') return dockerfile;
  const repair = 'COPY debian/use-bullseye /opt/\nRUN /opt/use-bullseye && rm -rf /var/lib/apt/lists/*\n';
  const { preamble, stages } = split(dockerfile);
  return preamble + stages.map((text) => (nameOf(text) === 'base' ? text + repair : text)).join('');
}

/** The names of all stages of a Dockerfile, in order. */
export function stageNames(dockerfile: string): string[] {
  return split(dockerfile).stages.map(nameOf);
}

function split(dockerfile: string): { preamble: string; stages: string[] } {
  const [preamble = '', ...stages] = dockerfile.split(/^(?=FROM\s)/im);
  return { preamble, stages };
}

function nameOf(stage: string): string {
  return /^FROM\s+.*\sAS\s+(\S+)/i.exec(stage)?.[1] ?? '';
}

function referencesOf(stage: string): string[] {
  const base = /^FROM\s+(?:--\S+\s+)*(\S+)/i.exec(stage)?.[1] ?? '';
  return [base, ...[...stage.matchAll(/--from=(\S+)/g)].map((match) => match[1] ?? '')];
}
