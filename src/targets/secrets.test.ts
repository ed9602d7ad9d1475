import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import type Docker from 'dockerode';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { askForDrift } from '../cluster/state/drift.js';
import { findSecret } from '../core/testing/find-secret.js';
import { readComposeFile, startProject } from '../infra/docker/compose-file.js';
import { execute as executeIn } from '../infra/docker/exec.js';
import { dockerRemote } from '../infra/remote/docker.js';
import { extractReason, failWith } from '../core/command-failure.js';
import { accessOf } from '../infra/remote/kube/kubectl.js';
import { kubeRemote } from '../infra/remote/kube/remote.js';
import { execute, type Remote } from '../infra/remote/remote.js';
import { runScript } from '../infra/remote/remotes.js';
import { sshRemote } from '../infra/remote/ssh/remote.js';
import { readEngine } from './containers/engine.js';
import { ask, readFiles } from './inspect/host-files.js';
import { readDcsMembers } from './inspect/dcs.js';
import type { Patroni } from './inspect/patroni.js';
import { openHosts, type Host } from './inspect/connect.js';
import { followLog } from './inspect/logs/follow.js';
import { askProxies } from './inspect/proxies.js';
import { surveyHost, type HostProgram } from './inspect/survey.js';
import { withStopFacts, findWatchdog } from './inspect/inspect.js';
import { supervisorOf } from './kube/supervisor.js';
import { runOnHost } from './scripts/run-script.js';
import { simulateTime } from '../core/testing/simulate-time.js';

/** A parser's error quotes only ten characters or so. */
const SECRET = 'Canary7pw';
const encode = (text: string): string => Buffer.from(text).toString('base64');
/** The secret as it is, in base64, and where each of our parsers expects JSON. */
const OUTPUT = [
  ...[SECRET, ...['', 'a', 'ab'].map((before) => encode(`${before}PASSWORD=${SECRET}\0`))],
  ...[`container ${SECRET}`, `{"a":${SECRET}}`, `1 ${encode(SECRET)} ${encode(SECRET)}`, `PASSWORD=${SECRET}\n`],
].join('\n');

/** What a command does after it has printed `OUTPUT` to both outputs. */
const ENDS = { 'times out': null, fails: 3, 'returns garbage': 0 } as const;
type End = keyof typeof ENDS;

/** Puts a script on the PATH, which finds `OUTPUT` in the file `$out`. */
function installProgram(name: string, script: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
  writeFileSync(join(folder, 'output'), OUTPUT);
  writeFileSync(join(folder, name), `#!/bin/sh\nout=${folder}/output\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  return folder;
}

const PRINT = 'cat "$out"; cat "$out" >&2';
/** The command that kills another one after its deadline ends at once. */
const START = `read -r line; case $line in *'kill -9'*) exit 2;; esac; echo patroni-chaos-started; ${PRINT}`;
const LOG_IN = `case $* in -G*) exit;; *' -M '*) echo patroni-chaos-ready 0 boot; exec cat;; esac`;

function openSsh(command: string): Remote {
  return sshRemote({ id: 'db1', config: installProgram('ssh', `${LOG_IN}\n${command}`) });
}

function openPod(command: string): Remote {
  installProgram('kubectl', command);
  const access = { namespace: 'staging', kubeconfig: '' };
  return kubeRemote({ via: 'kube', id: 'staging/db1', access, pod: 'db1', container: 'postgres' });
}

function fakeDocker(end: End): Docker {
  const demuxStream = (stream: PassThrough, ...outputs: PassThrough[]): void => {
    for (const output of outputs) output.write(OUTPUT);
    stream.resume();
  };
  const exec = ({ Cmd }: { Cmd: string[] }) => ({
    start: () => (end === 'times out' && !Cmd.join().includes('kill -9') ? new PassThrough() : new PassThrough().end()),
    inspect: () => ({ ExitCode: ENDS[end] ?? 0 }),
  });
  return { getContainer: () => ({ exec, modem: { demuxStream } }) } as unknown as Docker;
}

/** How many commands have printed their output, and hang. */
let countHanging = (): number => 0;

function hang(): string {
  const marks = mkdtempSync(join(tmpdir(), 'hanging-'));
  onTestFinished(() => rmSync(marks, { recursive: true }));
  countHanging = () => readdirSync(marks).length;
  return `: > ${marks}/$$; exec sleep 15`;
}

const REMOTES = {
  ssh: (end: End) => openSsh(`${START}; ${end === 'times out' ? hang() : `exit ${ENDS[end]}`}`),
  kubectl: (end: End) => openPod(`${START}; ${end === 'times out' ? hang() : `exit ${ENDS[end] || 250}`}`),
  docker: (end: End) => {
    const clock = () => Promise.resolve({ offset: 0, unc: 0 });
    return dockerRemote({ docker: fakeDocker(end), clock, tools: { image: '', runId: '' } }, 'db1');
  },
};

/** Runs every kind of reading, and returns the answers and the errors. */
function readAll(remote: Remote): Promise<unknown> {
  const ref = { via: 'ssh', id: 'db1' } as const;
  const host = { name: 'db1', ref, remote, login: { isRoot: true } } as Host;
  const program = { name: 'patroni', pid: 7, user: 'root', executable: '/bin/python3' } as HostProgram;
  const patroni = { host, program, values: { etcd3: { host: 'etcd', password: SECRET } } } as unknown as Patroni;
  const remotes = { remoteOf: () => remote };
  const follow = async (): Promise<unknown[]> => {
    const [reasons, over] = [[] as unknown[], new AbortController()];
    const signal = AbortSignal.any([over.signal, AbortSignal.timeout(600)]);
    const onBreak = (reason: unknown): void => {
      reasons.push(reason);
      over.abort();
    };
    const following = { sinceWallMs: 0, hostNow: () => 0, signal, onLine: () => undefined, onBreak };
    await followLog(
      { ...remote, state: () => Promise.resolve({ is: 'up' }) },
      { kind: 'journal', unit: 'a' },
      following,
    );
    return reasons;
  };
  // These hand the output on, which is their job.
  const drop = (): undefined => undefined;
  return Promise.allSettled([
    execute(remote, ['sh', '-c', `login ${SECRET}`], { timeoutMs: 600 }).then(drop),
    ask(host, ['cat', 'patroni.yml']).then(drop),
    runOnHost(remotes, { ref }, 'true').then(drop),
    runScript(
      { remoteOf: () => ({ ...remote, exec: (argv) => remote.exec(argv, { timeoutMs: 600 }) }) },
      { ref },
      'network',
      'true',
    ).then(drop),
    surveyHost(remote),
    withStopFacts(remote, { name: 'patroni', argv: [], unit: 'patroni.service' }),
    findWatchdog(remote, program),
    askProxies(remotes, [{ name: 'db1', role: 'patroni', ref, ip: '', ports: new Map() }]),
    readEngine(host, []),
    readFiles(host, { path: '/etc/patroni.yml' }),
    readDcsMembers(patroni),
    supervisorOf(patroni),
    askForDrift(remote, 'shop', 'db1'),
    remote.clock(),
    follow(),
  ]);
}

/** With stacks, causes and all other properties. */
const dump = (value: unknown): string =>
  inspect(value, { depth: Infinity, maxStringLength: Infinity, showHidden: true });
const dumpOutcome = async (work: Promise<unknown>): Promise<string> => dump(await Promise.allSettled([work]));

it('finds a secret in base64 wherever it begins', () => {
  expect(OUTPUT.split('\n', 4).map((line) => findSecret(line, SECRET) !== undefined)).toEqual([true, true, true, true]);
  expect(findSecret(encode('PASSWORD=another'), SECRET)).toBeUndefined();
});

describe.each(Object.keys(ENDS) as End[])('a command that %s', (end) => {
  it.each(Object.entries(REMOTES))('gives no secret away through %s', async (way, connect) => {
    if (end === 'times out') vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.05');
    onTestFinished(() => void vi.unstubAllEnvs());
    const remote = connect(end);
    const { calls } = vi.spyOn(remote, 'exec').mock;
    if (end === 'times out') simulateTime(() => way !== 'docker' && countHanging() < calls.length);
    const shown = dump(await readAll(remote));
    expect(findSecret(shown, SECRET)).toBeUndefined();
    expect(shown).toMatch({ 'times out': /db1 did not answer/, fails: /exit code 3/, 'returns garbage': /JSON/ }[end]);
  });

  it('gives no secret away in a container of a Compose project', async () => {
    const reading = executeIn(fakeDocker(end), 'db1', ['cat', SECRET], { timeoutMs: 50 }).then(() => undefined);
    expect(findSecret(await dumpOutcome(reading), SECRET)).toBeUndefined();
  });
});

it.each([
  ['ssh loses its connection', () => openSsh(`${START}; exit 255`), 'cannot reach db1 by ssh'],
  [
    'a login script talks, and sudo refuses',
    () => openSsh(`${PRINT}; echo 'sudo: a password is required' >&2; exit 1`),
    'a password is required',
  ],
  [
    'a login script ends the login',
    () => sshRemote({ id: 'db1', config: installProgram('ssh', `${PRINT}; exit 1`) }),
    'the login has ended',
  ],
  ['kubectl loses its connection', () => openPod(`${START}; exit 1`), 'cannot run a command in staging/db1'],
])('gives no secret away where %s', async (_what, open, said) => {
  const shown = await dumpOutcome(surveyHost(open()));
  expect(findSecret(shown, SECRET)).toBeUndefined();
  expect(shown).toContain(said);
});

it.each([
  ['is killed', 'cat "$out"; kill -9 $$'],
  ['fails', `cat "$out"; echo 'invalid template: "PASSWORD=${SECRET}"' >&2; cat "$out" >&2; exit 1`],
  ['returns garbage', 'cat "$out"'],
])('gives no secret away where a program of this machine %s', async (_what, script) => {
  installProgram('kubectl', script.replace(/echo .*>&2;/, 'echo error: no context >&2;'));
  const path = join(installProgram('docker', script), 'output');
  const engine = { environment: {} };
  const starting = { signal: new AbortController().signal, imageTag: '' };
  const outcomes = await Promise.allSettled([
    readComposeFile(path, engine),
    accessOf({ kube: 'staging/shop', context: 'east' }),
    startProject({ path, project: 'shop', services: {} }, engine, starting),
  ]);
  expect(outcomes.slice(0, 2).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  expect(findSecret(dump(outcomes), SECRET)).toBeUndefined();
});

describe('the error of a command', () => {
  it('names a slow host, the deadline, the command and the remedy', async () => {
    REMOTES.ssh('times out');
    simulateTime(() => countHanging() === 0);
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.05');
    await expect(openHosts({ ssh: ['slow'] })).rejects.toMatchObject({
      code: 'COMMAND_TIMEOUT',
      exitCode: 3,
      message: 'slow did not answer within 1.5 s, during the listing of its processes',
      hint: expect.stringContaining('PATRONI_CHAOS_TIMEOUT_FACTOR') as string,
    });
  });

  it.each([
    [failWith('pid $# is still there'), 'pid 0 is still there'],
    ['no-such-tool', 'no-such-tool is not installed'],
    [`cat /nowhere/${SECRET}`, 'no such file or directory'],
    ['$PASSWORD', ''],
  ])('says of `%s`: %s', (script, reason) => {
    const env = { PATH: process.env['PATH'], PASSWORD: SECRET };
    expect(extractReason(spawnSync('sh', ['-c', script], { encoding: 'utf8', env }).stderr, [script])).toBe(reason);
  });

  it('quotes the output only on request', async () => {
    const remote = REMOTES.docker('fails');
    await expect(execute(remote, ['true'], { isPublic: true })).rejects.toThrow(SECRET);
    await expect(execute({ ...remote, isPublic: true }, ['true'])).rejects.toThrow(SECRET);
    vi.stubEnv('PATRONI_CHAOS_SHOW_STDERR', '1');
    onTestFinished(() => void vi.unstubAllEnvs());
    await expect(execute(remote, ['true'])).rejects.toThrow(SECRET);
  });
});

it('leaves the stderr of commands on targets to core/command-failure.ts', () => {
  const folder = fileURLToPath(new URL('..', import.meta.url));
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /^(targets|deployment\/sources)\/.*(?<!test)\.ts$/.test(name),
  );
  const using = files.filter((name) => /(?<!sys\.)\bstderr\b/.test(readFileSync(join(folder, name), 'utf8')));
  // These run on this machine, and mask what they quote.
  expect(using.toSorted()).toEqual([
    'deployment/sources/ansible/sandbox.ts',
    'deployment/sources/ask-image.ts',
    'deployment/sources/compose/read-services.ts',
  ]);
});
