import { decidedText } from '../../../cluster/source/addresses.js';
import type { TwinPart } from '../../program-kind.js';
import type { Section } from '../../../cluster/source/section.js';
import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { acceptedParameters, type Level } from '../../../cluster/components/patroni/parameters.js';
import { findRoleParameters } from '../../../cluster/components/patroni/role-parameters.js';
import { sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';

/** What Patroni runs on one node. Members have their ids in it: patroni1. */
export interface NodeSettings {
  /** The dynamic configuration, by Patroni's present names. */
  dynamic: Mapping;
  /** All of PostgreSQL's, in lower case, also those that the twin lacks. */
  parameters: Mapping;
  recovery: Mapping;
  tags: Mapping;
  /** The node's own configuration as it is written, which knows the line of each setting. */
  file?: Section | undefined;
}

interface Layers {
  customConf?: Section | undefined;
  dynamic?: Section | undefined;
  file?: Section | undefined;
  /** Its Patroni reads `parameters_primary`. The rules ask what holds while a node leads. */
  readsRoles?: boolean;
}

/** Lays a node's settings over each other as Patroni does. `resolved` has those whose values and names were resolved. */
export function mergeSettings(
  resolved: TwinPart,
  node = '',
  { customConf, dynamic, file, readsRoles }: Layers = {},
): NodeSettings {
  const read = (section: unknown, level: Level): [string, unknown][] =>
    Object.entries(acceptedParameters(valueAt(section, ['parameters']), level)).filter(
      ([, value]) => value === '' || decidedText(value),
    );
  const written = [
    ...read(customConf?.values, 'local'),
    ...read(dynamic?.values['postgresql'], 'dynamic'),
    ...read(file?.values['postgresql'], 'local'),
  ];
  const own = resolved.local?.[node];
  return {
    dynamic: { synchronous_node_count: resolved.settings?.synchronousNodeCount, ...resolved.patroni },
    parameters: {
      ...Object.fromEntries(written),
      ...resolved.postgresql,
      ...own?.parameters,
      ...(readsRoles && findRoleParameters(resolved, node, 'primary')),
    },
    recovery: sectionOf(own?.recovery_conf ?? valueAt(resolved.patroni, ['postgresql', 'recovery_conf'])),
    tags: resolved.tags?.[node] ?? {},
    file,
  };
}
