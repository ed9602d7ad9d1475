import { z } from 'zod';
import { askForLines } from '../../../core/http.js';
import type { StackNode } from '../cluster.js';
import { gatewayOf, pairSchema, postV3, prefixRange } from './gateway.js';
import { RenewedWatcher } from './renewed-watcher.js';
import { parseAnswer } from '../../../core/json.js';

const LOGIN_TIMEOUT_MS = 2000;

const messageSchema = z.object({
  result: z.object({
    header: z.object({ revision: z.string() }),
    created: z.boolean().default(false),
    canceled: z.boolean().default(false),
    events: z.array(z.object({ type: z.string().optional(), kv: pairSchema })).default([]),
  }),
});

/**
 * A watch through the JSON gateway, as Patroni has one, with the events of the npm client's watcher. That one renews no
 * token, and cannot accept an expired certificate.
 */
export class GatewayWatcher extends RenewedWatcher {
  constructor(
    private readonly node: StackNode,
    private readonly prefix: string,
    private fromRevision: number,
  ) {
    super();
    this.begin();
  }

  protected async follow(): Promise<void> {
    const range = prefixRange(this.prefix);
    // For a valid token.
    await postV3(this.node, '/kv/range', JSON.stringify({ ...range, count_only: true }), LOGIN_TIMEOUT_MS);
    const request = JSON.stringify({ create_request: { ...range, start_revision: this.fromRevision } });
    for await (const line of askForLines(...gatewayOf(this.node, '/watch'), request, this.stop.signal)) {
      const { result } = messageSchema.parse(parseAnswer(line, 'etcd'));
      if (result.canceled) return;
      if (result.created) this.emit('connected', result);
      for (const { type, kv } of result.events) {
        this.fromRevision = kv.mod_revision + 1;
        this.emit(type === 'DELETE' ? 'delete' : 'put', kv);
      }
    }
  }
}
