import { UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { accessOf } from '../../infra/remote/kube/kubectl.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import { formatMapping } from '../../targets/compose/map-option.js';
import type { FoundProject } from '../../targets/compose/project.js';
import { findOnPods, type NamedPods } from '../../targets/kube/find.js';
import { stackOfProject, type ComposeOptions, type OpenProject } from './compose-project.js';
import { awaitHealthy, nameHosts } from './hosts-project.js';
import { restoreProjects } from './restore-projects.js';

/** @throws UsageError `MAP` for two Services of one kind; and as nameHosts. */
export function namePods(options: ComposeOptions): NamedPods {
  const { kube, context, kubeconfig, toolsImage } = options;
  const { consent, map, login, options: shared } = nameHosts(options);
  const second = map.find((one) => map.some(({ what, service }) => what === one.what && service !== one.service));
  if (second) {
    const all = map.filter(({ what }) => what === second.what).map(formatMapping);
    throw new UsageError(`expected one Service to ${second.what} through, got ${all.join(' and ')}`, { code: 'MAP' });
  }
  const own = Object.entries({ kube, context, kubeconfig, 'tools-image': toolsImage }).flatMap(([flag, value]) =>
    value === undefined ? [] : `--${flag} ${shellQuoted(value)}`,
  );
  return { kube, context, kubeconfig, toolsImage, consent, map, login, options: [...own, shared].join(' ') };
}

/**
 * Finds the cluster on Kubernetes, after undoing what killed runs left in its namespace.
 * @throws UsageError `NOT_ALLOWED` unless `--allow-faults` has its name; and as findOnPods.
 */
export async function openPodsProject(
  options: ComposeOptions,
  { log, signal }: { log: (line: string) => void; signal: AbortSignal },
): Promise<OpenProject> {
  const named = namePods(options);
  const { access, cluster: name, server } = await accessOf(named);
  const isNamed = (ref: NodeRef): boolean =>
    ref.via === 'kube' && JSON.stringify(ref.access) === JSON.stringify(access);
  const { lines } = await restoreProjects(undefined, () => true, { all: false, isNamed });
  lines.forEach(log);
  // The current context may be another one by the next run.
  const find = (): Promise<FoundProject> => findOnPods({ ...named, context: access.context });
  const first = await (lines.length > 0 ? awaitHealthy(find, signal) : find());
  const where = access.context === undefined ? '' : ` of the context ${access.context} (${server})`;
  if (!named.consent.includes(name) && !named.consent.includes(first.scope)) {
    throw new UsageError(
      `expected the name of the cluster as consent to break it, got ${named.consent.join(',') || 'none'}`,
      {
        code: 'NOT_ALLOWED',
        hint: `This is ${named.kube}${where}. A drill stops it, and can lose its latest writes. See what it would do with --dry-run, then add --allow-faults ${shellQuoted(name)}.`,
      },
    );
  }
  log(`cluster ${named.kube}${where}: ${first.lines.join(', ')}`);
  const unused = [first];
  return {
    find: async () => unused.pop() ?? awaitHealthy(find, signal),
    stack: stackOfProject(first),
    close: () => Promise.resolve(),
  };
}
