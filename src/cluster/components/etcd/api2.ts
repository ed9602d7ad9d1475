import { z } from 'zod';
import { askForLines, get } from '../../../core/http.js';
import { endpointOf, type StackNode } from '../cluster.js';
import type { DcsRevision, DcsSnapshot } from '../dcs-keys.js';
import { ETCD_CLIENT_PORT } from './gateway.js';
import { RenewedWatcher } from './renewed-watcher.js';
import { parseAnswer } from '../../../core/json.js';

/** API 2 has a store of its own, which Patroni's section `etcd` uses. Its index counts changes as a revision does. */

const CONNECT_TIMEOUT_MS = 2000;

export const folderSchema = z.object({
  key: z.string().default(''),
  value: z.string().default(''),
  dir: z.boolean().optional(),
  modifiedIndex: z.number().default(0),
  get nodes() {
    return z.array(folderSchema).optional();
  },
});

export function keysIn({ key, value, dir, modifiedIndex, nodes = [] }: z.infer<typeof folderSchema>): DcsRevision[] {
  return dir ? nodes.flatMap(keysIn) : [{ key, value, revision: modifiedIndex }];
}

/** As `readEtcd`. */
export async function readApi2(node: StackNode, prefix: string, timeoutMs: number): Promise<DcsSnapshot> {
  const path = `/v2/keys${prefix}?recursive=true&quorum=true`;
  const { status, headers, body } = await get(endpointOf(node, ETCD_CLIENT_PORT), path, timeoutMs);
  const revision = Number(headers['x-etcd-index']);
  // A folder that is not there yet has an index too. An API that is off has none.
  if (![200, 404].includes(status) || Number.isNaN(revision))
    throw new Error(`${node.name} answers ${status} in the v2 API: ${body.slice(0, 200)}`);
  const keys = status === 200 ? keysIn(z.object({ node: folderSchema }).parse(parseAnswer(body, 'etcd')).node) : [];
  const clusterId = String(headers['x-etcd-cluster-id']);
  return { clusterId, revision, keys: keys.map((one) => ({ ...one, key: one.key.slice(prefix.length) })) };
}

const changeSchema = z.object({ action: z.string(), node: folderSchema });

/** A watch with the events of the npm client's watcher. Each request waits for one change. */
export class Api2Watcher extends RenewedWatcher {
  constructor(
    private readonly node: StackNode,
    private readonly prefix: string,
    private fromIndex: number,
  ) {
    super();
    this.begin();
  }

  protected async follow(): Promise<void> {
    const { node, prefix, stop } = this;
    const { revision } = await readApi2(node, prefix, CONNECT_TIMEOUT_MS);
    this.emit('connected', { header: { revision } });
    for (let asked = -1; asked !== this.fromIndex;) {
      asked = this.fromIndex;
      const path = `/v2/keys${prefix}?wait=true&recursive=true&waitIndex=${asked}`;
      for await (const line of askForLines(endpointOf(node, ETCD_CLIENT_PORT), path, undefined, stop.signal)) {
        const { action, node: changed } = changeSchema.parse(parseAnswer(line, 'etcd'));
        this.fromIndex = changed.modifiedIndex + 1;
        const pair = { ...changed, mod_revision: changed.modifiedIndex };
        if (!changed.dir) this.emit(/delete|expire/i.test(action) ? 'delete' : 'put', pair);
      }
    }
  }
}
