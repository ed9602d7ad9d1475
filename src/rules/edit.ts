import type { ProxySetting } from '../components/haproxy/edit-file.js';

/** A place in a cluster's configuration. */
export type Setting =
  | { of: 'dynamic'; path: readonly string[] }
  /** In the own file of one node, or of every node. */
  | { of: 'node'; path: readonly string[]; node?: string }
  | ({ of: 'proxy' } & ProxySetting)
  | { of: 'dcs-members' };

export type Value = string | number | boolean;
export type Edit = Setting & { value: Value };

/** Sets a key of the dynamic configuration: `postgresql.use_pg_rewind`. */
export function setDynamic(key: string, value: Value): Edit {
  return { of: 'dynamic', path: key.split('.'), value };
}

export function setTag(node: string, tag: string, value: Value): Edit {
  return { of: 'node', node, path: ['tags', tag], value };
}

export function setProxy(port: ProxySetting['port'], option: ProxySetting['option'], value: string): Edit {
  return { of: 'proxy', port, option, value };
}
