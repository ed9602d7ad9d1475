import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { FIND_SOCKET } from '../find-socket.js';
import { NOTHING_TO_HIT } from '../optional.js';
import { momentBetweenStamps, printedNumber } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';
import { failWith } from '../../../core/command-failure.js';

export const prepareClientsTerminated: Prepare<'clients-terminated'> = (nodes, _step, context) =>
  nodes.map((node) => terminateClients(node, context));

/** Ends all client sessions in one statement. The proof is that their processes are gone; a signal may be ignored. */
function terminateClients(node: StackNode, context: FaultContext): Injection {
  return {
    node,
    undo: { undo: 'nothing', ref: node.ref, node: node.name },
    inject: async () => {
      const command = ['bash', '-ec', TERMINATE_SCRIPT];
      const output = await execute(context.remoteOf(node.ref), command, { user: 'postgres' });
      const text = `${printedNumber(output, 'ended')} client sessions ended`;
      return { ...(await momentBetweenStamps(output, node, context)), text };
    },
  };
}

/** Of all client sessions only that of this script is spared. Walsenders are no client backends: replicas go on. */
const TERMINATE_SCRIPT = `${FIND_SOCKET}
output=$(psql -XAtq -v ON_ERROR_STOP=1 postgres \\
  -c '\\! bash -c "echo before \\$EPOCHREALTIME"' \\
  -c "WITH client AS MATERIALIZED (
        SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
      ) SELECT 'pids ' || string_agg(pid::text, ' ') FROM client WHERE pg_terminate_backend(pid)" \\
  -c '\\! bash -c "echo after \\$EPOCHREALTIME"')
pids=$(echo "$output" | sed -n 's/^pids //p')
[ -n "$pids" ] || ${failWith(`${NOTHING_TO_HIT} client session`)}
for round in $(seq 500); do
  left=$(for pid in $pids; do if [ -e /proc/$pid ]; then echo $pid; fi; done)
  if [ -z "$left" ]; then break; fi
  sleep 0.01
done
[ -z "$left" ] || ${failWith('not ended after 5 s: $(echo $left)')}
echo "$output"
echo "ended $(echo $pids | wc -w)"`;
