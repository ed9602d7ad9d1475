import { isInForce, withSetting } from '../../components/haproxy/edit-file.js';
import { valueAt } from '../../components/patroni/node-config.js';
import { UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { variablesOf } from '../../import/env-file.js';
import { parseHaproxy } from '../../import/haproxy-source.js';
import type { ImportedStack } from '../../import/import-stack.js';
import { parse } from '../../import/patroni-source.js';
import type { Section } from '../../import/section.js';
import type { Edit } from '../../rules/edit.js';
import type { Input } from '../input.js';
import { describeEdit, lineIn, overriding, pathIn, placeOf } from '../places.js';
import type { Remedies } from '../result.js';
import { changesOnHosts, type FileChange } from '../runbook/on-hosts.js';
import { withYamlValue } from './edit-yaml.js';
import { isOfDynamicHba } from './enactment.js';
import { PatchedFiles } from './patched-files.js';

/** The patch for the user's files, which is to be stored at `patchPath`, and what else makes these edits. */
export function remediesFor(
  input: Input,
  edits: readonly Edit[],
  { patchPath, version }: { patchPath: string; version: string },
): { remedies: Remedies; patch: string | null } {
  const { files, left } = patchedBy(input, edits, version);
  const patch = input.imported?.read.hosts ? null : files.toPatch();
  const settings = edits.flatMap((edit) =>
    edit.of === 'dynamic' ? `-s ${pathIn(version, edit.path).join('.')}=${edit.value}` : [],
  );
  const remedies = {
    patchCommand:
      patch &&
      `patch --binary -p1 -d ${shellQuoted(shownPath(patch.directory))} < ${shellQuoted(shownPath(patchPath))}`,
    editConfig: settings.length === 0 ? null : `patronictl edit-config ${settings.join(' ')}`,
    byHand: left.map((edit) => [describeEdit(input, edit), placeOf(input, edit)].filter(Boolean).join(', at ')),
  };
  return { remedies, patch: patch?.text ?? null };
}

/** The same edits for files that were read on hosts, where a runbook makes them. */
export function hostChangesFor(input: Input, edits: readonly Edit[], version: string): FileChange[] {
  const hosts = input.imported?.read.hosts;
  return hosts ? changesOnHosts(patchedBy(input, edits, version).files, hosts) : [];
}

function patchedBy(input: Input, edits: readonly Edit[], version: string): { files: PatchedFiles; left: Edit[] } {
  const hosts = input.imported?.read.hosts;
  const texts = hosts && [...hosts.nodes.flatMap((node) => node.files), ...hosts.proxies];
  const files = new PatchedFiles(texts && new Map(texts.map(({ path, text }) => [path, text])));
  return { files, left: edits.filter((edit) => !addToPatch(files, input, edit, version)) };
}

/** Returns whether the patch and `patronictl` together make the edit. */
function addToPatch(files: PatchedFiles, { imported, stack }: Input, edit: Edit, version: string): boolean {
  if (edit.of === 'unit') return true;
  if (!imported) return edit.of === 'dynamic';
  const { nodes, env } = imported.read;
  const set = (file: Section, path: readonly string[]): boolean => {
    const name = lineIn(file, path)?.path;
    const read = (text: string): ReturnType<typeof parse> => parse({ path: name ?? '', label: '', text }, env);
    return (
      name !== undefined &&
      files.edit(name, (lines) => withYamlValue(lines, path, edit.of === 'hba' ? [edit.value] : edit.value, read))
    );
  };
  switch (edit.of) {
    case 'dynamic': {
      const initial = [...nodes.values()].filter(({ values }) => valueAt(values, ['bootstrap', 'dcs']) !== undefined);
      return [
        ...initial.map((file) => set(file, ['bootstrap', 'dcs', ...pathIn(version, edit.path)])),
        ...overriding(nodes.values(), edit.path).map((file) => set(file, edit.path)),
      ].every(Boolean);
    }
    case 'node': {
      const own = [...nodes].filter(([name]) => name === (edit.node ?? name));
      return own.length > 0 && own.map(([, file]) => set(file, edit.path)).every(Boolean);
    }
    case 'proxy': {
      const { hosts, haproxy } = imported.read;
      const proxies = hosts?.proxies.map((one) => [one]) ?? (haproxy ? [haproxy.files] : []);
      const made = proxies.map((own) =>
        files.editJoined(
          own.map(({ path }) => path),
          (lines) => editedProxy(lines, edit, imported),
        ),
      );
      return made.length > 0 && made.every(Boolean);
    }
    case 'hba': {
      const path = ['postgresql', 'pg_hba'];
      const initial = ['bootstrap', 'dcs', ...path];
      if (isOfDynamicHba({ stack }, edit))
        return [...nodes.values()].map((file) => !valueAt(file.values, initial) || set(file, initial)).every(Boolean);
      return edit.nodes
        .map((name) => nodes.get(name))
        .map((file) => file && set(file, path))
        .every(Boolean);
    }
    case 'hand':
      return false;
  }
}

function editedProxy(
  lines: readonly string[],
  edit: Edit & { of: 'proxy' },
  { read: { env, haproxy }, stack }: ImportedStack,
): string[] | undefined {
  const reading = {
    keepsBroken: true,
    postgresPorts: haproxy?.write.servers.flatMap(({ port }) => port ?? []) ?? [],
    isStandbyCluster: stack.layout?.isStandbyCluster ?? false,
  };
  const read = (from: readonly string[]): ReturnType<typeof parseHaproxy> =>
    parseHaproxy(from.join('\n'), '', variablesOf(env), reading);
  try {
    const file = read(lines);
    // After an earlier edit, another section may look like this port.
    if (file[edit.port].back.name !== haproxy?.[edit.port].back.name) return undefined;
    const edited = withSetting(lines, file, edit);
    return isInForce(read(edited), edit) ? edited : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
