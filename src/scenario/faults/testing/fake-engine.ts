import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { RUN_LABEL } from '../../../infra/docker/labels.js';
import { switchedOff } from '../../../infra/docker/switched-off.js';
import { containerIdOf, dockerRemote } from '../../../infra/remote/docker.js';
import type { Remotes } from '../../../infra/remote/remotes.js';

interface HelperRequest {
  name?: string;
  Entrypoint?: string[];
  HostConfig: { NetworkMode?: string; PidMode?: string; VolumesFrom?: string[] };
}

/** State of a node's container in the fake engine. */
interface FakeContainer {
  running: boolean;
  paused: boolean;
  exitCode: number;
  starts: number;
}

/** Default output of helper scripts: rules that were inserted and stopped packets. */
export const PRINTED = 'before 1.0\nafter 1.1\nstopped 3\ndone 1.05 pid 7 stopped (state T)\n';

const MEGABYTE = 1024 * 1024;

/**
 * An engine with running node containers, and helpers whose scripts succeed. `log` has the actions in order: `kill a`,
 * `start a`, `helper in a: <script>`, `exec in a: <command>`. Tests change its answers.
 */
export class FakeEngine {
  readonly log: string[] = [];
  /** The error of every new helper container; null: they start. */
  refuseHelpers: string | null = null;
  /** Called before each action: `kill a`. Its result is awaited, and a rejection becomes the answer of the engine. */
  before: (what: string) => Promise<unknown> | undefined = () => undefined;
  /** Returns the output of a helper script or a command in a node. @throws for one that fails. */
  print: (script: string, id: string) => string = () => PRINTED;
  /** Names of the containers that faults have added, with their logs. */
  readonly added = new Map<string, string>();
  /** Log of every added container. */
  addedLog = 'listening\ncarried\nLock owner: a; I am b\n';
  private readonly containers = new Map<string, FakeContainer>();
  /** The limits that every node has from its owner. */
  limits: Record<string, number> = {};
  /** The labels of every node. */
  labels: Record<string, string> = { [RUN_LABEL]: 'run' };
  /** The address of a node, where it is not the usual one. */
  readonly addresses = new Map<string, string>();
  private throttledPeriods = 0;
  private memoryLimit = 0;

  constructor(ids: readonly string[]) {
    switchedOff.clear();
    for (const id of ids) this.containers.set(id, { running: true, paused: false, exitCode: 0, starts: 1 });
  }

  get docker(): Docker {
    return {
      getContainer: (id: string) => (this.added.has(id) ? this.addition(id) : this.node(id)),
      createContainer: (request: HelperRequest) =>
        Promise.resolve(request.name === undefined ? this.helper(request) : this.add(request.name)),
      // None of them has a label.
      listContainers: ({ filters: { name = [] } }: { filters: { name?: string[] } }) =>
        Promise.resolve([...this.added.keys()].filter((id) => name.includes(`^/${id}$`)).map((Id) => ({ Id }))),
      listNetworks: () => Promise.resolve([]),
      listVolumes: () => Promise.resolve({ Volumes: null }),
      info: () => Promise.resolve({ MemTotal: 4096 * MEGABYTE }),
    } as unknown as Docker;
  }

  /** Its containers as remotes, with our own clock. */
  get remotes(): Remotes {
    return fakeRemotes(this.docker);
  }

  /** The helper scripts that ran in a node, and the actions on the node. */
  storyOf(id: string): string[] {
    return this.log.filter((line) => line.includes(` ${id}`));
  }

  /** Removes the container. */
  forget(id: string): void {
    this.containers.delete(id);
  }

  private node(id: string) {
    const state = this.containers.get(id);
    if (!state)
      return { inspect: () => Promise.reject(Object.assign(new Error('no such container'), { statusCode: 404 })) };
    const done = async (what: string, change: () => unknown) => {
      await this.before(`${what} ${id}`);
      this.log.push(`${what} ${id}`);
      change();
    };
    const end = (exitCode: number) => () => Object.assign(state, { running: false, exitCode });
    const start = () => Object.assign(state, { running: true, starts: state.starts + 1 });
    return {
      id,
      kill: ({ signal }: { signal?: string } = {}) =>
        signal === 'SIGSTOP' ? done('switch off', () => undefined) : done('kill', end(137)),
      wait: () => Promise.resolve(),
      stop: () => done('stop', end(0)),
      start: () => done('start', start),
      restart: () => done('restart', start),
      pause: () => done('pause', () => (state.paused = true)),
      unpause: () => done('unpause', () => (state.paused = false)),
      update: (limits: { Memory?: number }) =>
        done(`update ${JSON.stringify(limits)} of`, () => (this.memoryLimit = limits.Memory ?? 0)),
      stats: () => Promise.resolve(this.usage()),
      inspect: () =>
        Promise.resolve({ ...inspectionOf(state, this.labels, this.addresses.get(id)), HostConfig: this.limits }),
      modem: new Docker().modem,
      exec: ({ Cmd }: { Cmd: string[] }) => Promise.resolve(this.execution(id, Cmd.join(' '))),
    };
  }

  private usage() {
    return {
      cpu_stats: { throttling_data: { throttled_periods: this.throttledPeriods++ } },
      memory_stats: { usage: 8 * MEGABYTE, limit: this.memoryLimit },
    };
  }

  private execution(id: string, command: string) {
    let exitCode = 0;
    return {
      start: async () => {
        await this.before(`exec in ${id}`);
        this.log.push(`exec in ${id}: ${command}`);
        try {
          return Readable.from([framed(this.print(command, id))]);
        } catch (error) {
          exitCode = 1;
          return Readable.from([framed((error as Error).message)]);
        }
      },
      inspect: () => Promise.resolve({ ExitCode: exitCode }),
    };
  }

  private add(name: string) {
    this.added.set(name, this.addedLog);
    return this.addition(name);
  }

  private addition(name: string) {
    return {
      start: () => Promise.resolve(void this.log.push(`start ${name}`)),
      logs: () => Promise.resolve(framed(this.added.get(name) ?? '')),
      remove: () => Promise.resolve(void (this.log.push(`remove ${name}`), this.added.delete(name))),
    };
  }

  private helper(request: HelperRequest) {
    const { NetworkMode = '', PidMode = '', VolumesFrom = [] } = request.HostConfig;
    const joined = [NetworkMode, PidMode].flatMap((mode) => /^container:(.+)/.exec(mode)?.[1] ?? []);
    const id = joined[0] ?? VolumesFrom[0] ?? '';
    const script = (request.Entrypoint ?? []).join(' ');
    let output = '';
    let exitCode = 0;
    return {
      id,
      start: async () => {
        await this.before(`helper in ${id}`);
        if (this.refuseHelpers !== null) throw new Error(this.refuseHelpers);
        if (!this.containers.get(id)?.running && VolumesFrom.length === 0) throw new Error('non running container');
        this.log.push(`helper in ${id}: ${script}`);
        try {
          output = this.print(script, id);
        } catch (error) {
          [output, exitCode] = [(error as Error).message, 1];
        }
      },
      wait: () => Promise.resolve({ StatusCode: exitCode }),
      logs: () => Promise.resolve(framed(output)),
      remove: () => Promise.resolve(),
    };
  }
}

/** The remotes of any fake of the engine's client. */
export function fakeRemotes(docker: Docker): Remotes {
  const clock = (): Promise<{ offset: number; unc: number }> => Promise.resolve({ offset: 0, unc: 0 });
  const access = { docker, clock, tools: { image: 'tools', runId: 'run' } };
  return { docker, remoteOf: (ref) => dockerRemote(access, containerIdOf({ ref })) };
}

function inspectionOf(
  { running, paused, exitCode, starts }: FakeContainer,
  labels: Record<string, string>,
  address = '10.0.0.9',
) {
  const at = (seconds: number) => new Date(seconds * 1000).toISOString();
  return {
    State: { Running: running, Paused: paused, ExitCode: exitCode, StartedAt: at(starts), FinishedAt: at(starts) },
    Config: { Hostname: 'host', Env: [], Labels: labels },
    Image: 'image',
    NetworkSettings: { Networks: { net: { IPAddress: address } } },
    Mounts: [{ Type: 'volume', Destination: '/var/lib/data' }],
  };
}

/** Frames text like an attached stream without a TTY (Docker API, "Stream format"). */
function framed(text: string): Buffer {
  const header = Buffer.alloc(8);
  header.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([header, Buffer.from(text)]);
}
