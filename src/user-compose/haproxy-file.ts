import { posix } from 'node:path';
import { sectionsOf } from '../components/haproxy/config-file.js';
import { listenersOf, writeAndReadListeners } from '../components/haproxy/listeners.js';
import { withVariables } from '../components/haproxy/variables.js';
import type { Engine } from '../docker/engine.js';
import { haproxySettings } from '../topology/custom-haproxy.js';
import type { Change } from '../topology/changes.js';
import type { SettingOverrides } from '../components/settings.js';
import { environmentOf } from './containers.js';
import { ignoredOfHaproxy } from './ignored.js';
import type { ContainerPrograms } from './members.js';
import { readIn } from './member-settings.js';

/** What is known of a project's HAProxy from its file. */
export interface HaproxyFile {
  settings: SettingOverrides;
  /** Where it listens. */
  ports: number[];
  /** Of these, where writes and where reads go in, by the health checks. */
  write: number;
  read: number;
  ignored: Change[];
}

/** Reads the haproxy.cfg that the command line of a container's HAProxy names; null: it cannot be read. */
export async function readHaproxy(
  { docker }: Pick<Engine, 'docker'>,
  { container, programs }: ContainerPrograms,
): Promise<HaproxyFile | null> {
  const { haproxy = '' } = Object.fromEntries(programs);
  const file = / -f (\S+)/.exec(haproxy)?.[1];
  if (file === undefined) return null;
  const written = await readIn(docker, container, posix.resolve(container.inspected.Config.WorkingDir || '/', file));
  return parseHaproxy(written ?? '', file, environmentOf(container));
}

/** What the text of a haproxy.cfg says; null: a run cannot go by it. */
export function parseHaproxy(written: string, file: string, environment: Record<string, string>): HaproxyFile | null {
  const text = withVariables(written, environment);
  const listeners = writeAndReadListeners(sectionsOf(text));
  if (!listeners) return null;
  const problems: string[] = [];
  const settings = haproxySettings(text, (problem) => problems.push(problem), writeAndReadListeners);
  const ports = listenersOf(sectionsOf(text)).map(({ port }) => port);
  if (problems.length > 0) return null;
  return {
    settings,
    ports,
    write: listeners.write.port,
    read: listeners.read.port,
    ignored: ignoredOfHaproxy(text, file),
  };
}
