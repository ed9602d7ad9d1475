import type { ProxyPort } from './programs/haproxy/proxy-ports.js';
import type { NodeSettings } from './programs/patroni/in-force.js';
import { valueAt } from '../cluster/components/patroni/node-config.js';
import { parseInteger, scalarText, type Mapping, isTruthy } from '../cluster/components/patroni/values.js';
import { programsOnHostOf, type Layout, type NodeLayout } from '../cluster/topology/layout.js';
import type { Deployment } from './deployment.js';
import type { Setting } from '../cluster/source/edit.js';

/** A node's layout, with what the user calls it. */
export interface FileNode extends Omit<NodeLayout, 'name'> {
  name: string;
  label: string;
  /** The earlier node whose name it has too. */
  namesake: string | undefined;
  mayLead: boolean;
  /** Its own file, with its secrets; undefined where that is not given. */
  written: Mapping | undefined;
}

/** What only the files of a cluster tell. */
export interface Files {
  deployment: Deployment;
  layout: Layout;
  nodes: readonly FileNode[];
  /** Those of the drills, that for writes first. `onEveryPort` puts each of `otherPorts` in their place. */
  ports: readonly ProxyPort[];
  otherPorts: readonly ProxyPort[];
  way: Deployment['clientPath'];
  /** The twin lacks a part of the client path, such as a script, and the user has not accepted that. */
  isPathUntested: boolean;
  /** The hosts were read, so a program that is not listed does not run on them. */
  isFromHosts: boolean;
  /** The dynamic configuration as it is written; empty where no source has it. */
  dynamic: Mapping;
  /** The user's address or account for a stand-in. */
  names: Readonly<Record<string, string>>;
  /** "db1.yml:12" */
  placeOf: (setting: Setting) => string | null;
}

interface OfPatroni {
  deployment: Pick<Deployment, 'patroni'>;
}

/** The setting at a path of a node's layout: `rest.announces`. */
export function inLayout({ name }: { name: string }, path: string): Setting {
  return { of: 'layout', path: `nodes.${name}.${path}` };
}

/** Whether a list of hosts has that of a program. */
export function covers({ layout }: Files, hosts: readonly string[], program: string): boolean {
  const beside = programsOnHostOf(program, layout);
  return hosts.some((host) => host === 'all' || beside.includes(host));
}

/** Returns what is in force on a node, or without `node` on all that do not overrule it. */
export function findSettings({ deployment: { patroni } }: OfPatroni, node?: string): NodeSettings {
  return patroni.instances.find(({ host }) => host.value === node)?.config ?? patroni.shared;
}

/** A parameter of PostgreSQL as it is in force on a node. */
export function parameterOf(files: Files, { name }: FileNode, parameter: string): unknown {
  return findSettings(files, name).parameters[parameter];
}

export function usesSlots(files: OfPatroni): boolean {
  return valueAt(findSettings(files).dynamic, ['postgresql', 'use_slots']) !== false;
}

/** A key of the user's section `postgresql`, also one that the twin does not take. */
export function writtenFor({ dynamic }: Files, { written }: FileNode, ...path: string[]): unknown {
  return valueAt(written, ['postgresql', ...path]) ?? valueAt(dynamic, ['postgresql', ...path]);
}

export function hasRestoreCommand(files: Files, node: FileNode): boolean {
  return ['recovery_conf', 'parameters'].some((section) => writtenFor(files, node, section, 'restore_command'));
}

/** The user's port of a node's REST API or PostgreSQL. */
export function listenPortOf({ written }: FileNode, section: 'restapi' | 'postgresql'): string | undefined {
  return /:(\d+)$/.exec(scalarText(valueAt(written, [section, 'listen'])))?.[1];
}

/** A node's recovery_min_apply_delay as it is written; undefined: none of a second or more. */
export function applyDelayOf(files: Files, node: string): string | undefined {
  const delay = scalarText(findSettings(files, node).recovery['recovery_min_apply_delay']).replace(/^\d+$/, '$&ms');
  return (parseInteger(delay, 's') ?? 0) > 0 ? delay : undefined;
}

/** Undefined for a file without `listen`, whose node gets the whole section from its environment. */
export function hasRestTls({ written }: FileNode): boolean | undefined {
  if (isTruthy(valueAt(written, ['restapi', 'certfile']))) return true;
  return valueAt(written, ['restapi', 'listen']) === undefined ? undefined : false;
}
