import { RelayTunnel } from '../relay-tunnel.js';
import { tellCommand } from '../shell.js';
import { spawnIn, type KubeRef } from './kubectl.js';
import { stateOf } from './remote.js';

const tunnels = new Map<string, RelayTunnel>();

/**
 * The one tunnel of this process into a pod. `kubectl port-forward` reaches only the pod itself, and ends all its
 * connections when one is reset.
 */
export function tunnelTo(ref: KubeRef): RelayTunnel {
  const tunnel =
    tunnels.get(JSON.stringify(ref)) ??
    new RelayTunnel({
      id: ref.id,
      state: () => stateOf(ref),
      spawn: (command) => {
        tellCommand(ref.pod ?? '', command);
        return spawnIn(ref, command);
      },
    });
  tunnels.set(JSON.stringify(ref), tunnel);
  return tunnel;
}
