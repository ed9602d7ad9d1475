import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { mayNodeOverrule } from '../../cluster/components/patroni/parameters.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import type { Edit } from '../../cluster/source/edit.js';
import type { Input } from './input.js';
import { spellPath } from '../programs/patroni/edit.js';
import { variableFor } from './node-files.js';

/** Where an edit is made in a running cluster, and what puts it in force. */
export interface Enactment {
  where: 'dynamic' | 'node-file' | 'haproxy' | 'unit' | 'by-hand';
  /** The nodes whose own file changes. For a dynamic setting: those that override it. */
  nodes: string[];
  /** A variable sets it, which takes a restart of Patroni beside what `by` says. */
  isOfVariable?: boolean;
  /** `restart-patroni` is done in a paused cluster. `restart-postgresql` follows a reload of `nodes`. */
  by:
    | 'nothing'
    | 'reload-patroni'
    | 'restart-patroni'
    | 'restart-postgresql'
    | 'reload-haproxy'
    | 'resume'
    | 'edit-unit';
}

/** Of the settings that rules change, those that PostgreSQL reads only when it starts. */
const AT_START =
  /^postgresql\.(listen|parameters\.(wal_log_hints|unix_socket_directories|max_(connections|wal_senders|replication_slots|worker_processes)))$/;

/** `input` and `configuration` are those before the edit. */
export function enactmentOf(input: Input, configuration: Configuration, edit: Edit): Enactment {
  const all = configuration.nodes.map(({ name }) => name);
  const files = input.imported?.deployment.nodes.files;
  const fileOf = (node: string): unknown => (files?.get(node) ?? [...(files?.values() ?? [])][0])?.values;
  switch (edit.of) {
    case 'dynamic': {
      const [key = '', ...below] = edit.path;
      if (key === 'pause') return { where: 'dynamic', nodes: [], by: 'resume' };
      const path = spellPath(configuration.version, edit.path);
      const name = path.join('.');
      const nodes = all.filter(
        (node) =>
          mayNodeOverrule(path) &&
          (valueAt(input.stack.local, [node, ...below]) ?? valueAt(fileOf(node), path)) !== undefined,
      );
      const usual = nodes.length > 0 ? 'reload-patroni' : 'nothing';
      return { where: 'dynamic', nodes, by: AT_START.test(name) ? 'restart-postgresql' : usual };
    }
    case 'node': {
      const nodes = edit.node === undefined ? all : [edit.node];
      const isOfVariable = nodes.some((node) => variableFor(input, node, edit.path) !== undefined);
      // A reload keeps the null watchdog of a Patroni that once found no device (watchdog/base.py).
      const usual = edit.path[0] === 'watchdog' || isOfVariable ? 'restart-patroni' : 'reload-patroni';
      const by = AT_START.test(edit.path.join('.')) ? 'restart-postgresql' : usual;
      return { where: 'node-file', nodes, by, ...(isOfVariable && { isOfVariable }) };
    }
    case 'hba':
      if (isOfDynamicHba(input, edit)) return { where: 'dynamic', nodes: [], by: 'nothing' };
      return { where: 'node-file', nodes: [...edit.nodes], by: 'reload-patroni' };
    case 'proxy':
      return { where: 'haproxy', nodes: [], by: 'reload-haproxy' };
    case 'unit':
      return { where: 'unit', nodes: [], by: 'edit-unit' };
    case 'hand':
      return { where: 'by-hand', nodes: [], by: 'nothing' };
  }
}

export function isOfDynamicHba({ stack }: Input, edit: Edit): boolean {
  return edit.of === 'hba' && stack.layout?.nodes[edit.nodes[0] ?? '']?.postgres?.hbaFrom === 'dynamic';
}
