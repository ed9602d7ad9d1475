import type { PassThroughSettings } from '../settings.js';
import { valueAt } from './node-config.js';
import { acceptedParameters } from './parameters.js';
import type { Mapping } from './values.js';

type Sections = { [Key in 'patroni' | 'local']?: PassThroughSettings[Key] | undefined };

/**
 * Returns the parameters that Patroni 5 lays over all others while a node has that role. The node's own section
 * replaces that of the dynamic configuration as a whole (config.py, build_effective_postgresql_configuration).
 */
export function findRoleParameters({ patroni, local }: Sections, node: string, role: 'primary' | 'replica'): Mapping {
  const key = `parameters_${role}`;
  return acceptedParameters(local?.[node]?.[key] ?? valueAt(patroni, ['postgresql', key]), 'local');
}

/** Whether the value of a parameter depends on the role of some node. */
export function dependsOnRole(settings: Sections, name: string): boolean {
  return ['', ...Object.keys(settings.local ?? {})].some((node) =>
    (['primary', 'replica'] as const).some((role) => name in findRoleParameters(settings, node, role)),
  );
}
