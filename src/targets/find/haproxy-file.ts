import { sectionsOf, type ConfigSection } from '../../cluster/components/haproxy/config-file.js';
import {
  boundPorts,
  listenersOf,
  useOf,
  writeAndReadListeners,
  type Listener,
  type WriteAndReadListeners,
} from '../../cluster/components/haproxy/listeners.js';
import { withVariables } from '../../cluster/components/haproxy/variables.js';
import { haproxySettings } from '../../cluster/topology/custom-haproxy.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { chooseListeners, isPooled } from '../../cluster/components/haproxy/source/choice.js';
import { ignoredOfHaproxy } from './ignored.js';
import { seenBy, type Host } from '../inspect/connect.js';
import { pathFor, readLines } from '../inspect/host-files.js';
import { configPathsIn } from '../inspect/running.js';
import type { HostProgram } from '../inspect/survey.js';

/** The lines of all files of a running HAProxy, with the values of their variables. */
export interface RunningHaproxy {
  text: string;
  /** "file:12", for each line. */
  places: string[];
  sections: ConfigSection[];
}

/** What is known of a project's HAProxy from its file. */
export interface HaproxyFile extends WriteAndReadListeners {
  /** Its port for writes leads to a pooler. */
  isPooled: boolean;
  settings: SettingOverrides;
  ignored: Change[];
}

/** Joins lines with their places. */
export function runningHaproxy(
  lines: readonly { text: string; at: string }[],
  environment: Record<string, string>,
): RunningHaproxy {
  const text = withVariables(lines.map((line) => line.text).join('\n'), environment);
  return { text, places: lines.map(({ at }) => at), sections: sectionsOf(text) };
}

/** Reads the files that the command line of an HAProxy names; null: it names none. @throws Unread */
export async function readHaproxy(host: Host, program: HostProgram): Promise<RunningHaproxy | null> {
  const read = configPathsIn(program.argv).map((path) =>
    readLines(seenBy(host, program), { path: pathFor(program, path), endings: ['.cfg'] }),
  );
  const lines = (await Promise.all(read)).flat().map(({ text, file, number }) => {
    // In a Compose project, a file goes by its path alone.
    const path = host.ref.via === 'docker' ? file.ownPath : file.path;
    return { text, at: `${path}:${number}` };
  });
  return lines.length === 0 ? null : runningHaproxy(lines, program.environment);
}

/**
 * What an HAProxy does for the load, without the `barred` ports. `ports` are those that the load takes, where they are
 * not those that applications are likeliest to use. Null: a run cannot go by its file.
 */
export function haproxyFileOf(
  { text, places, sections }: RunningHaproxy,
  barred: readonly number[],
  ports: { write?: number | undefined; read?: number | undefined } = {},
): HaproxyFile | null {
  const choose = (all: readonly ConfigSection[]): WriteAndReadListeners | null => {
    const at = (port = 0): Listener | undefined =>
      listenersOf(all).find(({ front }) => boundPorts(front).includes(port));
    const open = all.filter((one) => !boundPorts(one).some((port) => barred.includes(port)));
    const first = writeAndReadListeners(open);
    const usual = first && chooseListeners(open, first, {});
    const write = ports.write ? at(ports.write) : usual?.write;
    if (!write) return null;
    // Reads take the same kind of way as writes, where there is one.
    const isAlike = (one: Listener): boolean => isPooled(one, undefined) === isPooled(write, undefined);
    const forReads = usual ? [usual.read, ...usual.others].filter((one) => useOf(one) === 'read') : [];
    const read = ports.read ? at(ports.read) : (forReads.find(isAlike) ?? usual?.read);
    return { write, read: read && (ports.read || read !== usual?.write) ? read : write };
  };
  const listeners = choose(sections);
  const problems: string[] = [];
  const settings = haproxySettings(text, (problem) => problems.push(problem), choose);
  if (!listeners || problems.length > 0) return null;
  return {
    ...listeners,
    isPooled: isPooled(listeners.write, undefined),
    settings,
    ignored: ignoredOfHaproxy(text, (line) => places[line - 1] ?? '', listeners),
  };
}
