import { patchConfig, patchTags, type ConfigPatch } from '../../../cluster/components/patroni/change-config.js';
import type { HttpEndpoint } from '../../../core/http.js';
import { timeout } from '../../../core/timeouts.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface RestoreConfig {
  undo: 'restore-config';
  patch: ConfigPatch;
  /** The REST APIs of all members for the dynamic configuration, or that of the node for its tags. */
  at: HttpEndpoint[] | HttpEndpoint;
}

/** Puts back the values that a `configure` step has changed. */
export const restoreConfig = defineUndo<RestoreConfig>({
  name: 'restore-config',
  order: 'in-running-node',
  undo: async ({ remoteOf }, { ref, patch, at }) => {
    if ((await remoteOf(ref).state()).isGone) return 'the cluster is gone';
    const deadline = { timeoutMs: timeout('faultHealed') };
    if (Array.isArray(at)) await patchConfig(at, patch, deadline);
    else await patchTags(remoteOf(ref), at, patch, deadline);
    return `put back ${Object.keys(patch).join(', ')}`;
  },
  leftover: nothingLeft,
});
