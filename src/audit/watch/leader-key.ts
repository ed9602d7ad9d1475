import type { Observer } from '../../cluster/components/observer.js';
import { endpointOf, type StackNode } from '../../cluster/components/cluster.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { firstSuccess } from '../../core/wait.js';
import { isReachable } from './find-cluster.js';
import type { NewEvent, RecordEvent } from '../../history/events.js';
import { findDcs } from '../../cluster/components/dcs-models.js';

const READ_TIMEOUT_MS = 5000;

interface DcsContext {
  /** The members of the DCS. */
  nodes: readonly StackNode[];
  /** Reads the keys of the cluster from one of them. */
  read: (node: StackNode, timeoutMs: number) => Promise<unknown>;
  /** Begins to watch the keys in the DCS. */
  observeDcs: (record: RecordEvent) => Promise<Observer>;
  /** Begins to ask Patroni for its leader. */
  askPatroni: () => Observer;
  record: RecordEvent;
  note: (text: string) => void;
}

/**
 * Watches the leader key in the DCS. Asks Patroni instead if the DCS does not let us read, or shows no such key.
 * @throws EnvironmentError `DCS_UNREACHABLE` if no member accepts a connection.
 */
export async function observeLeaderInDcs(context: DcsContext): Promise<Observer> {
  const { observeDcs, askPatroni, record, note } = context;
  const instead = (why: string): Observer => {
    note(`${why}: Patroni is asked for its leader`);
    return askPatroni();
  };
  const refusal = await refusalOf(context);
  if (refusal !== null) return instead(`cannot read the DCS (${refusal}); ${describeAccess(context)}`);
  const recorded = new Set<NewEvent['kind']>();
  const observer = await observeDcs((event) => {
    recorded.add(event.kind);
    record(event);
  });
  if (recorded.has('leader-key')) return observer;
  await observer.stop();
  // Consul leaves out the keys that a token may not read; Citus has its keys below the number of the group.
  return instead(
    'the DCS shows no leader key at /service/SCOPE/leader (another `namespace`, a Citus group, or an ACL that hides it)',
  );
}

function describeAccess({ nodes }: DcsContext): string {
  const { name, tls } = findDcs(nodes)?.model ?? {};
  if (!tls) return '--dcs has no login, token or TLS';
  const { user, password } = tls.loginVariables;
  return `TLS needs ${name}+https:// and --dcs-cacert, a login ${user} and ${password}`;
}

/** What a member that accepts connections says instead of the keys; null if any member tells them. */
async function refusalOf({ nodes, read }: DcsContext): Promise<string | null> {
  const reads = nodes.map((node) => read(node, READ_TIMEOUT_MS));
  try {
    await firstSuccess(reads);
    return null;
  } catch (cause) {
    const reached = await Promise.all(nodes.map((node) => isReachable(endpointOf(node, 'client'))));
    const refused = reads[reached.indexOf(true)];
    if (refused)
      return refused.then(
        () => null,
        (error: unknown) => messageOf(error).replace(/\s+/g, ' ').trim(),
      );
    throw new EnvironmentError(`no member of the DCS accepts a connection: ${messageOf(cause)}`, {
      code: 'DCS_UNREACHABLE',
      hint: 'Check the addresses of --dcs, or leave it out: then Patroni is asked for its leader.',
      cause,
    });
  }
}
