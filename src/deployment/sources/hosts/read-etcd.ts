import { listOf } from '../../../cluster/components/patroni/node-config.js';
import { UsageError } from '../../../core/errors.js';
import type { Host } from '../../../targets/inspect/connect.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { PROGRAM_KINDS } from '../../registry.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import type { Launch, SourceFile } from '../../../cluster/source/source.js';
import { parseEndpoints } from '../../../cluster/source/addresses.js';
import { environmentOf, type Notes } from '../../../cluster/source/host-facts.js';
import { noteChanged, pathFor, readFiles, Unread } from '../../../targets/inspect/host-files.js';
import type { Patroni } from '../../../targets/inspect/patroni.js';
import { pathFromHost, programsNamed } from '../../../targets/inspect/running.js';
import { dcsOf, QUESTIONS } from '../../../targets/inspect/dcs.js';

/** What each member of the etcd that these Patronis use has been started with. @throws Unread */
export async function readEtcd(hosts: readonly Host[], patronis: readonly Patroni[], notes: Notes): Promise<Launch[]> {
  const ports = patronis
    .map((one) => dcsOf(one)[1])
    .flatMap((section) => ['url', 'hosts', 'host'].flatMap((key) => listOf(section[key])))
    .flatMap((one) => parseEndpoints(one, QUESTIONS['etcd']?.[2]).map(({ port }) => port));
  const isOurs = ({ listens }: HostProgram): boolean =>
    ports.length === 0 || listens.length === 0 || listens.some(({ port }) => ports.includes(port));
  const all = await Promise.all(
    hosts.flatMap((host) =>
      programsNamed(host, 'etcd')
        .filter(isOurs)
        .map((program) => readLaunch(host, program, notes)),
    ),
  );
  if (all.length === 0) throw new Unread('no etcd runs on the named hosts');
  return all.flat();
}

/** Empty for an etcd that has only defaults. */
async function readLaunch(host: Host, program: HostProgram, notes: Notes): Promise<Launch[]> {
  const at = environmentOf(host.name, 'etcd');
  const entries = Object.entries(program.environment).filter(([name]) => name.startsWith('ETCD_'));
  const env = entries.map(([name, value]) => ({ name, value, file: at, line: 1 }));
  const args = program.argv.slice(1).map((text) => ({ text, path: at, line: 1 }));
  const read = async (path: string): Promise<SourceFile[]> => {
    const files = await readFiles(host, { path: pathFromHost(program, pathFor(program, path)) });
    noteChanged(files, 'etcd', program.startedAtMs, notes);
    return files;
  };
  const { name, addresses } = host;
  const launch: Launch = {
    program: 'etcd',
    host: { name, addresses },
    files: [],
    args,
    env,
    fileSystem: openDeployedFiles([]),
  };
  const kind = PROGRAM_KINDS.find((one) => one.name === launch.program);
  const launches = await kind?.complete?.(launch, read).catch((error: unknown) => {
    // This etcd runs, so the file has changed since.
    throw error instanceof UsageError ? new Unread(error.message) : error;
  });
  return launches ?? [];
}
