import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { Writable } from 'node:stream';
import { execa } from 'execa';
import { packageRoot } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { ensureImages } from '../../infra/images/images.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { kubeProgramsFolder } from '../../targets/lab/kube-image.js';
import type { KubeLab } from '../../targets/lab/kube-lab.js';
import type { Lab } from '../../targets/lab/lab.js';
import { usualPorts } from '../../targets/find/usual-ports.js';

const MAIN = join(packageRoot(), 'dist', 'cli', 'main.js');

/**
 * Shares no code with the harness: every 50 ms it commits on an idle session of libpq, or else on a new one, and prints
 * the time of each success. Takes the password and the connection strings, and ends with its input.
 */
const CLIENT = `
import itertools, os, sys, threading, time
from patroni.psycopg import connect
idle = []
def write(place):
    try:
        session = idle.pop() if idle else connect(place, user='postgres', password=sys.argv[1], connect_timeout=2)
        session.cursor().execute("SELECT pg_logical_emit_message(true, 'bench', '')")
        os.write(1, b'%d\\n' % (time.time() * 1000))
        if len(idle) < 2: idle.append(session)
    except Exception: pass
def pace():
    for place in itertools.cycle(sys.argv[2:]):
        threading.Thread(target=write, args=[place], daemon=True).start()
        time.sleep(0.05)
threading.Thread(target=pace, daemon=True).start()
sys.stdin.read()`;

type Started = Promise<{ stdout: string; durationMs: number }> & { stdin: Writable };

/** How a lab is drilled, and how the independent client runs beside it. */
interface Target {
  source: string[];
  consent: string[];
  env: Record<string, string>;
  startClient: () => Started;
}

function cli(args: readonly string[], env = {}): Started {
  return execa('node', [MAIN, ...args], { reject: false, env });
}

function passwordOf({ passwordFile }: Lab | KubeLab): string {
  return readFileSync(passwordFile, 'utf8').trim().split(':').at(-1) ?? '';
}

async function onHosts(lab: Lab): Promise<Target> {
  const { names } = await ensureImages(await connectEngine(), { targets: ['patroni'] });
  const port = (await usualPorts())('haproxy', 'readWrite');
  const places = lab.hosts.map(({ address }) => `host=${address} port=${port}`);
  const run = ['run', '--rm', '-i', '--network', lab.project, '--entrypoint', 'python3', names.patroni];
  return {
    source: ['--ssh', lab.hosts.map(({ name }) => name).join(','), '--ssh-config', lab.sshConfig],
    consent: ['--allow-faults', lab.cluster],
    env: {},
    startClient: () => execa('docker', [...run, '-c', CLIENT, passwordOf(lab), ...places], { reject: false }),
  };
}

async function onPods(lab: KubeLab): Promise<Target> {
  const PATH = [kubeProgramsFolder(await connectEngine()), process.env['PATH']].join(delimiter);
  const env = { PATH, KUBECONFIG: lab.kubeconfig };
  const admin = ['--context=admin', '--namespace=staging'];
  const kubectl = (...words: string[]): Started => execa('kubectl', [...admin, ...words], { env, reject: false });
  const placed = '--overrides={"spec": {"nodeName": "control"}}';
  await kubectl('run', 'bench', `--image=${lab.toolsImage}`, placed, '--command', '--', 'sleep', 'infinity');
  await kubectl('wait', '--for=condition=Ready', 'pod/bench');
  const { stdout: address } = await kubectl('get', 'service', 'orders', '-o', 'jsonpath={.spec.clusterIP}');
  return {
    source: ['--kube', 'staging/orders'],
    consent: ['--allow-faults', 'orders', '--tools-image', lab.toolsImage],
    env,
    startClient: () =>
      kubectl('exec', '-i', 'bench', '--', 'python3', '-c', CLIENT, passwordOf(lab), `host=${address}`),
  };
}

/** Drills a lab, and compares each outage with that of an independent client. Needs an engine on this machine. */
export async function compareDrills(scenarios: readonly string[], isKube: boolean): Promise<string> {
  const lines: string[] = [];
  const timed = async (what: string, work: Started): Promise<string> => {
    const { stdout, durationMs } = await work;
    lines.push(`${what}: ${(durationMs / 1000).toFixed(1)} s`);
    return stdout;
  };
  try {
    const up = await timed('lab up', cli(['lab', 'up', '--name', 'bench', '--json', ...(isKube ? ['--kube'] : [])]));
    const { source, consent, env, startClient } = await (isKube
      ? onPods(JSON.parse(up) as KubeLab)
      : onHosts(JSON.parse(up) as Lab));
    await withTemporaryFolder(async (out) => {
      await timed('import', cli(['import', ...source, '-o', join(out, 'stack.yaml')], env));
      for (const scenario of scenarios) {
        const client = startClient();
        const run = await cli(['run', scenario, ...source, ...consent, '--out', out, '--json'], env);
        client.stdin.end();
        const { verdict, timings } = JSON.parse(run.stdout) as RunResult;
        const times = (await client).stdout
          .split('\n')
          .map(Number)
          .toSorted((a, b) => a - b);
        const theirs = Math.max(...times.slice(1).map((time, index) => time - (times[index] ?? time)));
        lines.push(`${scenario} (${verdict}): drill ${timings.writeOutageMs?.toFixed(0)} ms, libpq ${theirs} ms`);
      }
    });
    return lines.join('\n');
  } finally {
    await cli(['lab', 'down', '--name', 'bench']);
  }
}
