import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freshSeed, seededRandom } from '../../core/random.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { lastLogLines } from '../../infra/docker/container-log.js';
import type { Engine } from '../../infra/docker/engine.js';
import { execute, runCommand } from '../../infra/docker/exec.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { choosePorts } from '../../cluster/topology/ports.js';
import { startProject } from '../../infra/docker/compose-file.js';
import { containersOf } from '../compose/containers.js';
import { startTimeoutMs } from '../compose/project.js';
import { requireCpuController, requireOwnCgroup } from './cgroup.js';
import { filesOf, writeProject } from './files.js';
import type { LabProgress } from './image.js';
import { ensureKubeImage, kubeLabSource } from './kube-image.js';
import { claimNetwork, projectOf, removeLab } from './lab.js';

/** A lab with Kubernetes that is up. */
export interface KubeLab {
  name: string;
  project: string;
  /** Its current context has only the manual's Role; the context `admin` may do everything. */
  kubeconfig: string;
  /** For libpq, with the password of `postgres`. */
  passwordFile: string;
  /** The values of `--kube`. */
  clusters: string[];
  /** The value of `--tools-image`. */
  toolsImage: string;
}

const NODES = ['control', 'node1', 'node2', 'node3'];

/**
 * Starts Kubernetes with two clusters of Patroni, and waits until both are whole. On failure it removes them.
 * @throws UsageError `LAB_EXISTS`; EnvironmentError with what did not come up.
 */
export async function startKubeLab(engine: Engine, name: string, progress: LabProgress): Promise<KubeLab> {
  const { docker } = engine;
  const { signal } = progress;
  const project = projectOf(name);
  const image = await ensureKubeImage(engine, progress);
  const run = runLabelOf(newRunOwner(true));
  const { gateway } = await claimNetwork(engine, name, run);
  const files = filesOf(project);
  const control = `${project}-control-1`;
  try {
    const [port] = await choosePorts([null], engine.isLocal, seededRandom(freshSeed()));
    const addresses = NODES.map((node, index): [string, string] => [
      `LAB_${node.toUpperCase()}`,
      gateway.replace(/\d+$/, (last) => String(Number(last) + 10 + index)),
    ]);
    const variables = {
      LAB_PROJECT: project,
      LAB_IMAGE: image,
      LAB_RUN: run,
      LAB_API: `${engine.bindAddress}:${port}`,
    };
    writeProject(
      files,
      { ...variables, ...Object.fromEntries(addresses) },
      NODES.map((node) => [node, null]),
      kubeLabSource(),
    );
    await startProject({ path: files.composeFile, project, services: {} }, engine, { signal, imageTag: '' });
    for (const { id } of await containersOf(engine, project)) await requireOwnCgroup(docker, id);
    await requireCpuController(docker, control);
    const secret = (): string => randomBytes(18).toString('hex');
    const environment = { ADMIN_TOKEN: secret(), DRILL_TOKEN: secret(), SUPERUSER_PASSWORD: secret() };
    const ca = await execute(docker, control, ['/opt/lab/configure'], {
      environment,
      timeoutMs: timeout('step'),
      isPublic: true,
    });
    const kubeconfig = join(files.folder, 'kubeconfig');
    const tokens = { drill: environment.DRILL_TOKEN, admin: environment.ADMIN_TOKEN };
    writeFileSync(kubeconfig, kubeconfigOf(project, `https://${engine.host}:${port}`, ca, tokens), { mode: 0o600 });
    writeFileSync(files.passwordFile, `*:*:*:postgres:${environment.SUPERUSER_PASSWORD}\n`, { mode: 0o600 });
    const isReady = async (): Promise<Seen<null>> => {
      const { exitCode, stdout } = await runCommand(docker, control, ['/opt/lab/is-ready'], { signal });
      return exitCode === 0 ? { done: true, value: null } : { done: false, saw: stdout.trim() || 'no pod' };
    };
    const onTimeout = async (): Promise<string> => (await lastLogLines(docker, control, 10)).join('\n');
    const timeoutMs = 2 * startTimeoutMs();
    await waitFor(isReady, { what: 'the clusters of the lab', timeoutMs, intervalMs: 2000, signal, onTimeout });
    const clusters = ['staging/orders', 'restricted/billing'];
    return { name, project, kubeconfig, passwordFile: files.passwordFile, clusters, toolsImage: 'lab.invalid/tools:1' };
  } catch (error) {
    await removeLab(engine, name).catch(() => undefined);
    throw error;
  }
}

function kubeconfigOf(project: string, server: string, ca: string, tokens: Readonly<Record<string, string>>): string {
  const authority = Buffer.from(ca).toString('base64');
  const cluster = { server, 'tls-server-name': 'kubernetes', 'certificate-authority-data': authority };
  return JSON.stringify({
    'current-context': 'drill',
    clusters: [{ name: project, cluster }],
    users: Object.entries(tokens).map(([name, token]) => ({ name, user: { token } })),
    contexts: Object.keys(tokens).map((user) => ({ name: user, context: { cluster: project, user } })),
  });
}

/** Whether a cluster of a kubeconfig is a lab of this machine. Its name is then that of the compose project. */
export function isKubeLab(name: string, server: string): boolean {
  if (!/^patroni-chaos_[\w-]+$/.test(name)) return false;
  const path = join(filesOf(name).folder, 'kubeconfig');
  // `kubectl config` rewrites our JSON as YAML, without quotes.
  return existsSync(path) && readFileSync(path, 'utf8').split(/["\s]/).includes(server);
}
