import type { Input } from '../../deployment/input/input.js';
import type { NodeSettings } from '../../deployment/programs/patroni/in-force.js';

/** Returns the input with the settings of its stack in force on each node, so that the rules see those of `--set`. */
export function applySet(input: Input): Input {
  const { imported, stack } = input;
  if (!imported) return input;
  const overlay = (settings: NodeSettings, node = ''): NodeSettings => ({
    ...settings,
    dynamic: { ...settings.dynamic, ...stack.patroni },
    parameters: { ...settings.parameters, ...stack.postgresql, ...stack.local?.[node]?.parameters },
  });
  const { deployment } = imported;
  const patroni = {
    ...deployment.patroni,
    shared: overlay(deployment.patroni.shared),
    instances: deployment.patroni.instances.map((one) => ({ ...one, config: overlay(one.config, one.host.value) })),
  };
  return { ...input, imported: { ...imported, deployment: { ...deployment, patroni } } };
}
