import { describePort, describeProxyEdit } from '../cluster/components/haproxy/edit-file.js';
import { changing, formatYamlPair, type Edit, type Setting } from '../cluster/source/edit.js';
import type { Files } from './files.js';
import { listTexts, type Fix } from './fix.js';
import { formatList } from '../core/words.js';

/** "a, b or c". */
export function formatAnyOf(items: Iterable<string>): string {
  return new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(items);
}

export function formatNodes(nodes: readonly { label: string }[]): string {
  return formatList(nodes.map(({ label }) => label).toSorted());
}

/** "db2 (db2.yml:12)" */
export function withPlace({ placeOf }: Files, text: string, setting: Setting): string {
  const place = placeOf(setting);
  return place === null ? text : `${text} (${place})`;
}

/** The user's name for a stand-in: that of a node, or else an address or an account. */
export function nameOf({ nodes, names }: Files, standIn: string): string {
  return nodes.find(({ name }) => name === standIn)?.label ?? names[standIn] ?? standIn;
}

/** The host as it stands before a port. */
export function formatHost(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

/** "`failsafe_mode: true`", with where it goes unless that is the dynamic configuration. */
export function formatEdit(edit: Edit, labelOf: (node: string) => string = String, port?: number): string {
  switch (edit.of) {
    case 'dynamic':
      return edit.path[0] === 'pause' ? '`patronictl resume`' : formatYamlPair(edit.path, edit.value);
    case 'node': {
      const { node, path, value } = edit;
      const what =
        typeof value === 'object' ? `${formatList(value)} in \`${path.join('.')}\`` : formatYamlPair(path, value);
      return `${what} on ${node === undefined ? 'every node' : labelOf(node)}`;
    }
    case 'hba':
      return `\`${edit.value}\` at the top of pg_hba on ${formatList(edit.nodes.map(labelOf))}`;
    case 'proxy':
      return `${describeProxyEdit(edit)} on HAProxy's ${describePort(edit, port)}`;
    case 'unit': {
      const what = edit.key === 'enabled' ? '`systemctl enable`' : `\`${edit.key}=${edit.value}\``;
      return `${edit.key === 'device' ? 'a `modprobe softdog` and `chown`' : what} on ${labelOf(edit.node)}`;
    }
    case 'hand':
      return edit.value;
  }
}

/** A warning with all of its advice, in one line. */
export function formatWarning({
  text,
  fix,
  whyNoFix,
}: {
  text: string;
  fix?: Fix | undefined;
  whyNoFix?: string | undefined;
}): string {
  if (!fix) return whyNoFix === undefined ? text : `${text}. ${whyNoFix}`;
  const edits = changing(fix.edits)
    .map((edit) => formatEdit(edit))
    .join(', ');
  return `${text}. Fix: ${edits}. Check first: ${listTexts(fix.preconditions).join(' ')} Cost: ${fix.cost}`;
}
