import { isDcs } from '../../cluster/components/dcs-models.js';
import type { Controls } from '../../cluster/components/host.js';
import type { LogSource } from '../../cluster/components/log-source.js';
import type { Host } from '../inspect/connect.js';
import { listOpenFiles, sourcesOf, writtenBy } from '../inspect/logs/sources.js';
import type { HostProgram } from '../inspect/survey.js';
import { outputOf, processesOf, remoteIn, supervisorOf } from './commands.js';
import { readEngine, type Container, type HostEngine } from './engine.js';
import { hasOwnNetwork, networkOwnerOf, onHost } from './network.js';
import { hasData, obstacleOf, refusalOf, unitOf } from './refusals.js';
import { erasedBy, pathOnHost } from './storage.js';

/** What is known of a host's containers. */
interface Findings {
  host: Host;
  engine: HostEngine;
  openFiles: string;
}

/** The host with the programs of its containers, each with its ports as the host has them. Only reads. */
export async function withContainers(host: Host): Promise<Host> {
  // With `--pid host`, a container's programs look like the host's own.
  const all = [...host.programs, ...(host.nested ?? [])];
  const pids = all.map(({ pid }) => pid);
  const [engine, openFiles] = await Promise.all([readEngine(host, pids), listOpenFiles(host.remote, all)]);
  const enclosed = engine.containers.flatMap((container) => {
    const own = all.filter(({ pid }) => engine.cgroups.get(pid)?.includes(container.Id));
    return own.map((program) => enclose(program, own, container, { host, engine, openFiles }));
  });
  const outside = host.programs.filter(({ pid }) => !enclosed.some((one) => one.pid === pid));
  return {
    ...host,
    programs: [...outside, ...enclosed].toSorted((a, b) => a.startedAtMs - b.startedAtMs),
    listeners: [...host.listeners, ...enclosed.flatMap(({ listens }) => listens)],
  };
}

/** `beside` are all programs of its container. */
function enclose(
  program: HostProgram,
  beside: readonly HostProgram[],
  container: Container,
  findings: Findings,
): HostProgram {
  const { host, engine } = findings;
  const owner = networkOwnerOf(container, engine);
  const listenersOf = ({ listens }: HostProgram): HostProgram['listens'] =>
    listens.flatMap((one) => onHost(owner, one));
  return {
    ...program,
    unit: unitOf(container, engine),
    listens: listenersOf(program),
    enclosure: {
      name: container.Name,
      remote: remoteIn(host.remote, container, engine, program.pid),
      listeners: beside.flatMap(listenersOf),
      portOnHost: (port) => onHost(owner, { address: '*', port })[0]?.port ?? port,
      controls: controlsOf(program, beside, container, findings),
    },
  };
}

function controlsOf(
  program: HostProgram,
  beside: readonly HostProgram[],
  container: Container,
  { engine, openFiles }: Findings,
): Controls {
  const { Name, State, HostConfig } = container;
  const unit = unitOf(container, engine);
  const data = beside.flatMap(({ name, pid, directory }) => {
    if (name === 'postmaster') return directory || [];
    return isDcs(name) ? writtenBy(pid, openFiles).flatMap(({ path, isLog }) => (isLog ? [] : path)) : [];
  });
  const writers = beside.filter((one) => one === program || (program.name === 'patroni' && one.name === 'postmaster'));
  const files = sourcesOf(writers, openFiles).flatMap((source) => sourceOnHost(source, container));
  const refusal = refusalOf(program.name, { container, programs: beside.map(({ name }) => name), data }, engine);
  const isRestarted = ['always', 'unless-stopped'].includes(HostConfig.RestartPolicy.Name);
  // A unit that waits for nothing may still remove it at shutdown, as with `docker compose down`.
  const keepsData = data.every((path) => !erasedBy(container, path)) && (data.length > 0 || !hasData(program.name));
  return {
    title: `the container ${Name}`,
    ...processesOf(container, engine),
    supervisor: unit === undefined ? supervisorOf(container, engine) : undefined,
    isForked: program.name === 'patroni' && program.pid === State.Pid && HostConfig.PidMode === '',
    isForwarded: hasOwnNetwork(networkOwnerOf(container, engine)),
    // A watchdog's reset ends it too.
    startsAtBoot: refusal === undefined && keepsData && (unit !== undefined || (isRestarted && engine.startsAtBoot)),
    // The command of a unit prints the output, which the engine drops with the container.
    logs: [unit === undefined ? outputOf(container, engine) : { kind: 'journal', unit }, ...files],
    obstacle: obstacleOf(container, engine),
    refusal,
  };
}

function sourceOnHost(source: LogSource, container: Container): LogSource[] {
  if (source.kind !== 'file' && source.kind !== 'collector') return [];
  const path = pathOnHost(container, source.kind === 'file' ? source.path : source.dataDirectory);
  if (path === undefined) return [];
  return [source.kind === 'file' ? { ...source, path } : { ...source, dataDirectory: path }];
}
