import { UsageError } from '../../core/errors.js';
import type { Target, FoundProject, GivenAccess } from '../shared/target.js';
import { findOnPods } from './find.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import { openRemote } from '../shared/open.js';
import { remoteOfPod, UNDO_ON_PODS } from './effects.js';
import { requireOnlyRoutes, formatMapping } from '../shared/map-option.js';
import { accessOf } from '../../infra/remote/kube/kubectl.js';

/** Pods that the user's own `kubectl` reaches. */
export const kubeTarget: Target = {
  option: 'kube',
  name: ({ kube, context, kubeconfig, toolsImage }, given) => {
    requireOneServiceEach(given.map);
    const named = { ...given, kube, context, kubeconfig, toolsImage };
    return {
      find: () => findOnPods(named),
      open: async (opening) => {
        const { access, cluster: name, server } = await accessOf(named);
        const where = access.context === undefined ? '' : ` of the context ${access.context} (${server})`;
        const isNamed = (ref: NodeRef): boolean =>
          ref.via === 'kube' && JSON.stringify(ref.access) === JSON.stringify(access);
        // The current context may be another one by the next run.
        const find = (): Promise<FoundProject> => findOnPods({ ...named, context: access.context });
        return openRemote({ find, isNamed, name, title: `${kube}${where}` }, opening);
      },
    };
  },
  pin: async (options) => ({ context: (await accessOf(options)).access.context }),
  remoteOf: remoteOfPod,
  undoKinds: UNDO_ON_PODS,
};

/** @throws UsageError `MAP` */
function requireOneServiceEach(map: GivenAccess['map']): void {
  requireOnlyRoutes(map);
  const second = map.find((one) => map.some(({ what, service }) => what === one.what && service !== one.service));
  if (!second) return;
  const all = map.filter(({ what }) => what === second.what).map(formatMapping);
  throw new UsageError(`expected one Service to ${second.what} through, got ${all.join(' and ')}`, { code: 'MAP' });
}
