import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { kubeProgramsFolder } from '../../../src/targets/lab/kube-image.js';
import type { KubeLab } from '../../../src/targets/lab/kube-lab.js';
import { REPORTS, startCli } from './cli.js';
import { labDown } from './lab.js';
import { withReducedLoad } from './reduced-load.js';

export const ORDERS = 'staging/orders';
export const BILLING = 'restricted/billing';

/** With what a user exports to reach it. */
export type TestLab = KubeLab & { environment: Record<string, string> };

/** Starts a lab with Kubernetes as a user would. The first start builds its image. */
export async function kubeLabUp(name: string): Promise<TestLab> {
  await labDown(name);
  const { exitCode, stdout, stderr } = await startCli(['lab', 'up', '--kube', '--name', name, '--json']);
  if (exitCode !== 0) throw new Error(`lab up ended with ${exitCode}: ${stderr}`);
  const lab = JSON.parse(stdout) as KubeLab;
  const PATH = [kubeProgramsFolder(await connectEngine()), process.env['PATH']].join(delimiter);
  return { ...lab, environment: { PATH, KUBECONFIG: lab.kubeconfig, PGPASSFILE: lab.passwordFile } };
}

/** As the administrator, in the namespace of a cluster. */
export async function kubectl({ environment }: TestLab, cluster: string, words: string, ...more: string[]) {
  const options = ['--context=admin', `--namespace=${cluster.split('/')[0]}`];
  return (await execa('kubectl', [...options, ...words.split(' '), ...more], { env: environment, timeout: 120_000 }))
    .stdout;
}

/** Starts a command on a cluster, with no more rights than the manual's Role. */
export function startOn(lab: TestLab, cluster: string, args: readonly string[], environment = {}) {
  const own = cluster === BILLING ? ['--dsn', 'postgresql://postgres@/postgres'] : [];
  const options = ['--kube', cluster, ...own, '--tools-image', lab.toolsImage, '--out', join(REPORTS, lab.name)];
  return startCli([...args, ...options], { ...lab.environment, ...environment });
}

/** Starts a drill at a fifth of the usual load. */
export function startKubeDrill(lab: TestLab, cluster: string, name: string, more: string[] = [], environment = {}) {
  const consent = ['--allow-faults', cluster.split('/')[1] ?? ''];
  return startOn(lab, cluster, ['run', withReducedLoad(name), ...consent, ...more], environment);
}

export async function kubeDrill(lab: TestLab, cluster: string, name: string): Promise<RunResult> {
  const { stdout, stderr } = await startKubeDrill(lab, cluster, name, ['--json']);
  const result = JSON.parse(stdout) as RunResult | { error: unknown };
  if ('error' in result) throw new Error(stderr);
  return result;
}

interface Member {
  metadata: { name: string; annotations?: { status?: string } };
  status: { podIP?: string };
}

/** What each pod of the namespace says of itself: "primary running", "replica streaming". */
export async function membersOf(lab: TestLab, cluster: string) {
  const { items } = JSON.parse(await kubectl(lab, cluster, 'get pods -o json')) as { items: Member[] };
  return items.map(({ metadata: { name, annotations }, status: { podIP } }) => {
    const said = JSON.parse(annotations?.status ?? '{}') as Record<string, string>;
    return { name, ip: podIP, state: `${said['role']} ${said['replication_state'] ?? said['state']}` };
  });
}

export const WHOLE = ['primary running', 'replica streaming', 'replica streaming'];

export async function statesOf(lab: TestLab, cluster: string): Promise<string[]> {
  return (await membersOf(lab, cluster)).map(({ state }) => state).sort();
}
