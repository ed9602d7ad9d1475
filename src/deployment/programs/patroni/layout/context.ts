import { valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { scalarText, sectionOf } from '../../../../cluster/components/patroni/values.js';
import type { Findings, Place, Section } from '../../../../cluster/source/section.js';
import type { Accounts } from './accounts.js';
import type { Machine } from '../../../machines.js';
import type { Network } from '../../../network.js';

/** What the layout of one node is read from. */
export interface NodeContext {
  machine: Machine;
  /** Its own file, or else the first one given, and the node that this belongs to. */
  file: Section | undefined;
  owner: Machine;
  dynamic: Section;
  /** That of the node that makes the cluster. */
  bootstrap: Section | undefined;
  network: Network;
  accounts: Accounts;
  findings: Findings;
  /** Records the place of a setting, by its path below the node. */
  locate: (setting: string, place: Place) => void;
}

/** The section `postgresql` whose key is in force: a node's own wins over the dynamic one. */
export function sectionWith({ file, dynamic }: NodeContext, key: string): Section | undefined {
  return [file, dynamic].map((one) => one?.section('postgresql')).find((one) => one && key in one.values);
}

/** The same for a parameter of PostgreSQL. */
export function parameterIn(
  { file, dynamic }: Pick<NodeContext, 'file' | 'dynamic'>,
  name: string,
): { value: unknown; place: Place } | undefined {
  for (const parameters of [file, dynamic].flatMap((one) => one?.section('postgresql').section('parameters') ?? [])) {
    const key = parameters.keys.find((one) => one.toLowerCase() === name && parameters.values[one] !== null);
    if (key !== undefined) return { value: parameters.values[key], place: parameters.place(key) };
  }
  return undefined;
}

/** initdb's options by their names; undefined where another program makes the cluster. */
export function initdbOptions({ values }: Section): Map<string, string> | undefined {
  if (valueAt(values, [scalarText(values['method']), 'command']) !== undefined) return undefined;
  const entries = [values['initdb']].flat().flatMap((item): [string, string][] => {
    if (typeof item !== 'string') return Object.entries(sectionOf(item)).map(([key, one]) => [key, scalarText(one)]);
    const [name = '', value = ''] = item.split('=');
    return [[name, value]];
  });
  return new Map(entries);
}

/** Whether a postgresql.conf may have parameters beside Patroni's. */
export function hasUnseenSettings(context: NodeContext): boolean {
  return (
    !context.file ||
    context.machine.onHost !== undefined ||
    ['custom_conf', 'config_dir'].some((key) => sectionWith(context, key))
  );
}
