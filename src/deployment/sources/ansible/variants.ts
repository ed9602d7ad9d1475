import { withoutComments } from '../../file-forms.js';
import { splitLines, type Launch } from '../../../cluster/source/source.js';
import { findDifferingPrograms } from '../compare-twins.js';
import { findClusters, type Cluster } from './clusters.js';
import type { Gap, PlanResult, Rendering } from './rendering.js';

/** Adds a gap for each program that behaves differently with another value of a made-up fact. */
export async function compareVariants(rendering: Rendering): Promise<Rendering> {
  for (const { result } of rendering.plans) if (result) await addFactGaps(result);
  return rendering;
}

async function addFactGaps(result: PlanResult): Promise<void> {
  const { clusters } = result.variants.length > 0 ? findClusters(result) : { clusters: [] };
  const found: { cluster: Cluster; gap: Gap }[] = [];
  for (const { fact, ...variant } of result.variants) {
    const others = findClusters({ ...result, ...variant }).clusters;
    for (const [index, cluster] of clusters.entries()) {
      const other = others[index]?.deployed;
      for (const program of other ? await findDifferingPrograms(cluster.deployed, other) : (['patroni'] as const)) {
        const [own, theirs] = [cluster.deployed.launches, other?.launches ?? []];
        const at = findDifferingLine(program, own, theirs) ?? findDifferingLine(program, theirs, own);
        if (!found.some((one) => one.cluster === cluster && one.gap.program === program))
          found.push({ cluster, gap: { cause: 'fact', name: fact, at, program } });
      }
    }
  }
  for (const { cluster, gap } of found)
    for (const host of result.hosts)
      if (cluster.deployed.launches.some((one) => one.host?.name === host.name)) host.gaps.push(gap);
}

/** Most lines that differ between two systems have a path, which decides nothing. */
function findDifferingLine(program: Launch['program'], own: readonly Launch[], others: readonly Launch[]): Gap['at'] {
  const listLines = (launches: readonly Launch[]) =>
    launches.flatMap((one) => (one.program === program ? one.files.flatMap(splitLines) : []));
  const known = new Set(listLines(others).map(({ text }) => text));
  const differing = listLines(own).filter(({ text }) => !known.has(text) && withoutComments(text).trim() !== '');
  const first = differing.find(({ text }) => !text.includes('/')) ?? differing[0];
  return first ? [first.path, first.line] : null;
}
