import type { Clock } from '../../core/clock.js';
import { firstSuccess, retry } from '../../core/wait.js';
import { timeout } from '../../core/timeouts.js';
import type { Bootstrap, RecordEvent } from '../../history/events.js';
import { dcsNodes, dcsOf } from '../../cluster/components/dcs-registry.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { LOGGED_SETTINGS } from '../../cluster/components/logged-settings.js';
import { Session, type SessionTarget } from '../../scenario/workload/session.js';
import { askParameters } from '../config/pass-through-settings.js';
import { withPatience } from '../load/targets.js';

const IDENTITY = 'SELECT system_identifier::text AS system, pg_is_in_recovery() AS replica FROM pg_control_system()';
const SLOTS = 'SELECT slot_name AS name, active FROM pg_replication_slots ORDER BY 1';
const PARAMETERS = LOGGED_SETTINGS.filter(({ program }) => program === 'postgresql').map(({ name }) => name);

/** Records how the cluster was made: the initialise key, each node's system identifier and limits, the leader's slots. */
export async function recordBootstrap(
  cluster: Cluster,
  direct: Record<string, SessionTarget>,
  clock: Clock,
  record: RecordEvent,
): Promise<void> {
  const [initialize, nodes] = await Promise.all([
    initializeKeys(cluster),
    Promise.all(Object.entries(direct).map(([name, target]) => look(name, target))),
  ]);
  const systems = Object.fromEntries(nodes.map(({ name, system }) => [name, system]));
  const slots = nodes.flatMap((node) => node.slots);
  const parameters = Object.fromEntries(nodes.map((node) => [node.name, node.parameters]));
  record({ kind: 'bootstrap', t: clock.now(), unc: 0, src: 'runner', initialize, systems, slots, parameters });
}

async function initializeKeys(cluster: Cluster): Promise<string[]> {
  if (dcsNodes(cluster).length === 0) return [];
  const dcs = dcsOf(cluster);
  const reads = dcsNodes(cluster).map((node) => dcs.read(node, cluster, timeout('answer')));
  const keys = await firstSuccess(reads);
  return keys.filter(({ key }) => key.startsWith('initialize')).map(({ value }) => value);
}

async function look(
  name: string,
  target: SessionTarget,
): Promise<{ name: string; system: string; slots: Bootstrap['slots']; parameters: Record<string, string> }> {
  const session = await retry(`a session on ${name}`, () => Session.open(withPatience(target)));
  try {
    const [own] = await session.query<{ system: string; replica: boolean }>({
      name: 'identity',
      text: IDENTITY,
      values: [],
    });
    const slots =
      own?.replica === false
        ? await session.query<{ name: string; active: boolean }>({ name: 'slots', text: SLOTS, values: [] })
        : [];
    const known = (await askParameters(session, PARAMETERS)).filter(({ shown }) => shown !== null);
    return {
      name,
      system: own?.system ?? '',
      slots: slots.map(({ name: slot, active }) => ({ name: slot, active })),
      parameters: Object.fromEntries(known.map((row) => [row.name, row.shown ?? ''])),
    };
  } finally {
    session.drop();
  }
}
