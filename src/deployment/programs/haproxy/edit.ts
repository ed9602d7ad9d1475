import { UsageError } from '../../../core/errors.js';
import type { Deployment } from '../../deployment.js';
import type { Edit } from '../../../cluster/source/edit.js';
import { locateLine, type Launch, type Source, type SourceFile } from '../../../cluster/source/source.js';
import { cacheByFile } from '../../../cluster/components/haproxy/config-file.js';
import {
  isInForce,
  withSetting,
  type ParsedFile,
  type ProxyEdit,
} from '../../../cluster/components/haproxy/edit-file.js';
import { findInstances } from './load.js';
import { parsedLaunches } from './parse.js';
import { parseHaproxyFiles, type HaproxySource } from './source.js';

const editedLaunches = cacheByFile((_launch: Launch) => new Map<string, Launch>());

/** Makes each edit in the texts of the proxies that it is about. @throws UsageError `FIX_OVERRULED` */
export function editHaproxy(source: Source, edits: readonly Edit[], { haproxy }: Deployment): Source {
  const own = edits.filter((edit) => edit.of === 'proxy');
  if (own.length === 0) return source;
  const launches = source.launches.map((launch) =>
    own.filter((edit) => findInstances(haproxy, edit).some((one) => one.launch === launch)).reduce(editLaunch, launch),
  );
  return { ...source, launches };
}

/** A changed line gets the values of its variables. Each line keeps its place in the user's file. */
function editLaunch(launch: Launch, edit: ProxyEdit): Launch {
  const before = parsedLaunches.get(launch);
  const known = editedLaunches(launch).get(JSON.stringify(edit));
  if (known || !before) return known ?? launch;
  const lines = withSetting(before.lines, before, edit).map((text, index) =>
    text === before.lines[index] ? undefined : text,
  );
  const files = launch.files.map((file) => {
    const own = file.text.split('\n').map((text) => lines.shift() ?? text);
    const origins = own.flatMap((text, index) => text.split('\n').map(() => locateLine(file, index + 1)));
    return { ...file, text: own.join('\n'), origins };
  });
  const [edited, after] = [{ ...launch, files }, parseEdited(before, files)];
  refuseOverruled(after, edit);
  parsedLaunches.set(edited, after);
  editedLaunches(launch).set(JSON.stringify(edit), edited);
  return edited;
}

/** Keeps the choice of ports, since another section may look like one of them after an edit. @throws UsageError */
export function parseEdited(
  { variables, reading, write, read }: HaproxySource,
  files: readonly SourceFile[],
): HaproxySource {
  return parseHaproxyFiles(files, variables, { ...reading, via: [write.front.name, read.front.name] });
}

export function refuseOverruled(edited: ParsedFile | undefined, edit: ProxyEdit): void {
  if (!edited || !isInForce(edited, edit))
    throw new UsageError(`another line of the haproxy.cfg overrules ${edit.option}`, { code: 'FIX_OVERRULED' });
}
