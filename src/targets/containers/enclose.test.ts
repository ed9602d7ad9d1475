import { describe, expect, it } from 'vitest';
import type { Remote } from '../../infra/remote/remote.js';
import { postmasterOf, portIn, type Patroni } from '../inspect/patroni.js';
import type { Host } from '../inspect/connect.js';
import { runningOf } from '../inspect/running.js';
import type { HostProgram } from '../inspect/survey.js';
import { endProgram, freezeProgram, keepProgramDown, stopProgram } from '../scripts/programs.js';
import { withContainers } from './enclose.js';

const DATA = '/var/lib/postgresql/data';
const BOUND = { Type: 'bind', Source: '/srv/pg', Destination: '/var/lib/postgresql' };

interface Wanted {
  name?: string;
  pid?: number;
  labels?: object;
  hostConfig?: object;
  mounts?: object[];
  ports?: object;
  network?: string;
  beside?: HostProgram['name'];
}

function programOf(name: HostProgram['name'], pid: number, port: number): HostProgram {
  const listens = [{ address: '*', port }];
  return {
    name,
    pid,
    user: 'UNKNOWN',
    argv: [name],
    environment: {},
    directory: DATA,
    executable: '',
    startedAtMs: pid,
    listens,
  };
}

/** A container whose PID 1 is Patroni: its programs, and what the engine and the kernel say of it. */
function containerOf(wanted: Wanted) {
  const {
    name = 'pg',
    pid = 100,
    labels = null,
    hostConfig,
    mounts = [BOUND],
    ports = {},
    network = 'bridge',
  } = wanted;
  const Id = String(pid).repeat(64).slice(0, 64);
  const inspected = {
    Id,
    Name: `/${name}`,
    State: { Pid: pid },
    Config: { Image: 'spilo:17', Labels: labels },
    HostConfig: {
      ...{ AutoRemove: false, NetworkMode: network, PidMode: '', IpcMode: 'private' },
      ...{ RestartPolicy: { Name: 'always' }, ...hostConfig },
    },
    Mounts: mounts,
    NetworkSettings: { Ports: ports, Networks: { [network]: { IPAddress: network === 'host' ? '' : '172.17.0.2' } } },
  };
  const programs = [programOf('patroni', pid, 8008), programOf('postmaster', pid + 1, 5432)];
  if (wanted.beside) programs.push(programOf(wanted.beside, pid + 2, 2379));
  const cgroups = programs.map((one) => `cgroup ${one.pid} 0::/system.slice/docker-${Id}.scope`);
  return { programs, lines: [`container ${JSON.stringify(inspected)}`, ...cgroups] };
}

function hostWith(wanted: Wanted[], clients: [command: string, unit: string][] = []): Promise<Host> {
  const containers = wanted.map(containerOf);
  const engine = [
    ...['docker /usr/bin/docker', 'boot enabled', 'network bridge bridge', 'network host host', 'network lan macvlan'],
    ...containers.flatMap(({ lines }) => lines),
    ...clients.map(
      ([command, unit]) => `client ${Buffer.from(command.replaceAll(' ', '\0')).toString('base64')} ${unit}`,
    ),
  ];
  const exec: Remote['exec'] = (argv, options) => {
    const stdout = argv[2]?.includes('docker ps') ? engine.join('\n') : 'process 101\ncollector\n';
    options?.onOutput?.(stdout, 'stdout');
    return Promise.resolve({ exitCode: 0, stdout, stderr: '' });
  };
  const nested = [...containers.flatMap(({ programs }) => programs), programOf('patroni', 900, 8008)];
  return withContainers({ name: 'db1', remote: { exec }, programs: [], listeners: [], nested } as unknown as Host);
}

async function patroniIn(...given: Parameters<typeof hostWith>) {
  const [program] = (await hostWith(...given)).programs;
  if (!program) throw new Error('no program');
  return runningOf(program);
}

it('tells two clusters apart that have the same paths and ports inside', async () => {
  const published = (port: number) => ({
    '5432/tcp': ['0.0.0.0', '::'].map((HostIp) => ({ HostIp, HostPort: `${port}` })),
  });
  const host = await hostWith([
    { name: 'orders', ports: published(5432) },
    { name: 'staging', pid: 200, ports: published(5433) },
  ]);
  // The last process is in no container of this engine.
  expect(host.programs.map(({ pid }) => pid)).toEqual([100, 101, 200, 201]);
  const values = { postgresql: { listen: '0.0.0.0:5432', data_dir: DATA } };
  const staging = { host, program: host.programs[2], values } as unknown as Patroni;
  expect(portIn(staging, 'postgresql')).toBe(5433);
  expect(postmasterOf(staging)).toMatchObject({ pid: 201, listens: [{ address: '*', port: 5433 }] });
  expect(staging.program.listens).toEqual([{ address: '172.17.0.2', port: 8008 }]);
  const { inject, undo, left } = stopProgram(runningOf(staging.program), 'stop');
  expect(inject).toContain('/usr/bin/docker container stop staging');
  expect(inject + undo + left).not.toMatch(/orders|systemctl/);
});

it("follows the container's output, and PostgreSQL's files where the host has them", async () => {
  expect((await patroniIn([{}])).controls?.logs).toMatchObject([
    { kind: 'script', title: 'the output of the container pg' },
    { kind: 'collector', dataDirectory: '/srv/pg/data' },
  ]);
});

it.each([
  ['always', 'bridge', { startsAtBoot: true, isForwarded: true }],
  ['on-failure', 'host', { startsAtBoot: false, isForwarded: false }],
  ['', 'host', { startsAtBoot: false, supervisor: { policy: 'the restart policy no' } }],
])('knows what the policy "%s" and the network %s mean', async (Name, network, controls) => {
  expect(await patroniIn([{ network, hostConfig: { RestartPolicy: { Name } } }])).toMatchObject({ controls });
});

it('does not count on a boot where the data would go with the container', async () => {
  const hostConfig = { RestartPolicy: { Name: 'always' } };
  expect((await patroniIn([{ hostConfig, mounts: [] }])).controls).toMatchObject({
    startsAtBoot: false,
    refusal: undefined,
  });
});

it('signals the Patroni that PID 1 has forked, and never restarts a container in which PID 1 still is Patroni', async () => {
  const { inject, undo } = endProgram(await patroniIn([{}]), 'KILL');
  expect(inject).toMatch(/forkserver.* != 1 /);
  expect(undo).not.toContain(' != 1 ');
});

it('goes through the unit that runs a container with its data on the host', async () => {
  const command = 'docker run --rm --name=pg spilo:17 patroni --name other';
  const patroni = await patroniIn([{ hostConfig: { AutoRemove: true } }], [[command, 'pg.service']]);
  const { inject, undo } = stopProgram(patroni, 'stop');
  expect(inject).toContain('systemctl stop pg.service');
  expect(undo).toContain('systemctl start --no-block pg.service');
  expect(inject + undo).not.toMatch(/container (stop|start|restart)/);
  expect(patroni.controls?.logs[0]).toEqual({ kind: 'journal', unit: 'pg.service' });
});

describe('a program is not ended, but may be frozen,', () => {
  const anonymous = [{ ...BOUND, Type: 'volume', Name: 'a'.repeat(64) }];
  const compose = { 'com.docker.compose.project': 'db' };
  it.each<[string, ...Parameters<typeof hostWith>]>([
    ['started with --rm', [{ hostConfig: { AutoRemove: true } }], []],
    [`removed by pg.service, and with it ${DATA}`, [{ mounts: [] }], [['docker start -a pg', 'pg.service']]],
    [`and with it ${DATA}`, [{ mounts: anonymous }], [['docker run --name pg spilo:17', 'pg.service']]],
    [`has ${DATA} in memory`, [{ hostConfig: { Tmpfs: { [DATA]: '' } } }], []],
    ['waits for its end in db.service', [{ labels: compose }], [['docker compose up', 'db.service']]],
    ['waits for its end in db.service', [{}], [['docker run spilo:17', 'db.service']]],
    ['waits for its end, after', [{}], [['docker run --name pg spilo:17', '']]],
    ['also runs etcd', [{ beside: 'etcd' }], []],
    ['its namespaces with agent', [{}, { name: 'agent', pid: 200, hostConfig: { NetworkMode: 'container:pg' } }], []],
  ])('where its container: %s', async (reason, ...given) => {
    const patroni = await patroniIn(...given);
    expect(() => stopProgram(patroni, 'stop')).toThrow(reason);
    expect(() => endProgram(patroni, 'KILL')).toThrow(reason);
    expect(() => keepProgramDown(patroni)).toThrow(reason);
    expect(patroni.controls?.startsAtBoot).toBe(false);
    expect(freezeProgram(patroni).inject).toContain('kill -STOP');
  });
});

it('is not put off by a pooler beside Patroni, or by commands for other containers', async () => {
  const patroni = await patroniIn(
    [{ beside: 'pgbouncer' }],
    [
      ['docker logs -f pg', ''],
      ['docker run --name web spilo:17', 'web.service'],
      ['docker compose up', 'shop.service'],
    ],
  );
  expect([patroni.unit, patroni.controls?.refusal, patroni.controls?.obstacle]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

it.each<[string, Wanted]>([
  ['is a task of Swarm', { labels: { 'com.docker.swarm.task.id': 'x' } }],
  ['is a task of Kubernetes', { labels: { 'io.kubernetes.pod.uid': 'x' } }],
  ['is on the macvlan network lan', { network: 'lan' }],
])('no drill is done on a container that %s', async (obstacle, wanted) => {
  expect((await patroniIn([wanted])).controls?.obstacle).toContain(obstacle);
});
