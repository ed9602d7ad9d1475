import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createTwoFilesPatch } from 'diff';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { UNIT_PATHS, type Edit } from '../../cluster/source/edit.js';
import type { Operation, ScriptVariant } from '../../scenario/steps/operations.js';
import type { TwinFile, TwinReading } from './read-twin.js';
import { describeMachine } from './script/machines.js';
import { changesOnHosts, copyToHost } from './script/replacements.js';
import { parseRestAccess } from './script/rest-access.js';
import { HERE, localWord } from './script/shell.js';
import { RUNBOOK_PATCH, type Site } from './script/site.js';
import { HBA_KEY, type Overwrite } from './script/values.js';
import { NODE, PROXY_NODE, type Twin } from './twin.js';

const BACKUP = 'before-rehearsal';
/** For a scenario that names no variant. */
const OF_FILES: ScriptVariant = { source: 'files', writes: ['nodes', 'proxies'] };

/** The machine on which the runbook's shell runs. */
export interface Workstation {
  /** Gets the files that an operator has beside the runbook. */
  directory: string;
  logins: string[];
  hasPatch: boolean;
}

/** The twin, as the runbook names and reaches it. */
export function prepareTwinSite(change: Twin['change'], reading: TwinReading, workstation: Workstation): Site {
  const { operations, variant: { source, writes } = OF_FILES } = change;
  const { scope, systemId, config, versions } = reading.cluster;
  const nodes = reading.nodes.map((facts) => {
    const [host, values] = [facts.host.name, tryPyYaml(facts.file.text)?.value];
    return {
      key: facts.key,
      host,
      values,
      access: parseRestAccess(values),
      facts: source === 'hosts' ? facts : undefined,
    };
  });
  const [first] = nodes;
  if (!first) throw new Error('a stack without a Patroni node');
  const members = nodes.map(({ host }) => host);
  const readAudited = (key: string): unknown => {
    const [section = '', part, ...name] = key.split('.');
    return valueAt(
      config,
      [section, part, name.join('.')].flatMap((one) => one || []),
    );
  };
  const files = writes
    .flatMap((kind) => reading[kind].map(({ file }) => file))
    .filter(({ text, after }) => text !== after);
  const proxyHosts = reading.proxies.map(({ host }) => host.name);
  const isShared = new Set(reading.proxies.map(({ file }) => file.text + file.after)).size < 2;
  return {
    operations,
    stacks: change,
    identity: { scope, members, size: members.length, systemId: source === 'files' ? undefined : systemId },
    version: versions.patroni,
    loopWaitMs: 1000 * Number(config['loop_wait']),
    labels: new Map(nodes.map(({ key, host }) => [key, host])),
    machines: nodes.map(({ key, host, facts, access, values }) =>
      describeMachine({ node: key, member: host, host, facts }, access, values),
    ),
    control: { ...first, configPath: NODE.file },
    logins: [...workstation.logins, `${HERE}) sh -c "$line" ;;`, '*) false ;;'],
    hosts: source === 'hosts' ? reading : undefined,
    proxies: (isShared ? [undefined] : proxyHosts).map((host) => ({ host, paths: [PROXY_NODE.file] })),
    proxyHosts,
    edits: nodes.flatMap(({ key }) => listUnitEdits(change, key)),
    unverified: [],
    overwrites: operations
      .flatMap((one) => listWanted(one, reading))
      .map((one) => ({ ...one, audited: readAudited(one.key) })),
    readAudited,
    ...(source !== 'hosts' && workstation.hasPatch && files.length > 0
      ? writePatch(files, workstation.directory, isShared)
      : editInPlace(files, reading)),
    describeHandEdits: () => [],
    backup: BACKUP,
    saved: join(workstation.directory, 'saved'),
  };
}

function listWanted(operation: Operation, { hba }: TwinReading): Omit<Overwrite, 'audited'>[] {
  if (operation.do !== 'edit-config') return [];
  const settings = operation.set.map((pair) => {
    const [key = '', value = ''] = pair.split(/=(.*)/s);
    return { key, wanted: valueAt(tryPyYaml(`value: ${value}`)?.value, ['value']) };
  });
  return operation.hba ? [...settings, { key: HBA_KEY, wanted: hba }] : settings;
}

function listUnitEdits({ before, after }: Twin['change'], node: string): Edit[] {
  return Object.entries(UNIT_PATHS).flatMap(([key, path]) => {
    const [old, now] = [before, after].map(({ layout }) => valueAt(layout?.nodes[node], path.split('.')));
    return old === now ? [] : ({ of: 'unit', node, key, value: typeof now === 'number' ? now / 1000 : now } as Edit);
  });
}

type FileCommands = Pick<Site, 'changed' | 'patchCommand' | 'copies'>;

function editInPlace(files: readonly TwinFile[], reading: TwinReading): FileCommands {
  const changed = files.map(({ path, text, after }) => ({ path, before: text, after }));
  return { changed, patchCommand: null, copies: changesOnHosts(changed, reading) };
}

/** Writes the audited files and their patch, as an audit of files leaves them. `isShared`: all proxies have one file. */
function writePatch(files: readonly TwinFile[], directory: string, isShared: boolean): FileCommands {
  const byName = new Map(
    files.map((file) => [
      file.ownPath === NODE.file
        ? `${file.host.name}.yml`
        : isShared
          ? basename(file.ownPath)
          : `${file.host.name}.cfg`,
      file,
    ]),
  );
  const changed = [...byName].map(([name, file]) => ({
    ...file,
    name,
    path: join(directory, name),
    before: file.text,
  }));
  const patchPath = join(directory, RUNBOOK_PATCH);
  for (const { path, before } of changed) writeFileSync(path, before);
  const parts = changed.map(({ name, before, after }) =>
    createTwoFilesPatch(`a/${name}`, `b/${name}`, before, after, 'before', 'after', { context: 0 }),
  );
  writeFileSync(patchPath, parts.join(''));
  return {
    changed,
    patchCommand: `patch --binary -p1 -d ${localWord(directory)} < ${localWord(patchPath)}`,
    copies: changed.map(({ path, ownPath, host }) =>
      copyToHost(
        {
          file: path,
          path: ownPath,
          isOfProxy: ownPath !== NODE.file,
          ...((ownPath === NODE.file || !isShared) && { host: host.name }),
        },
        BACKUP,
      ),
    ),
  };
}
