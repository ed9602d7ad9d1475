import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError } from '../../core/errors.js';
import { withLock } from '../../core/machine-lock.js';
import { composeDirectory, stateDirectory } from '../../core/paths.js';
import { findProgram, lastOutputLines } from '../../core/programs.js';
import { timeout } from '../../core/timeouts.js';
import type { Engine } from '../../infra/docker/engine.js';
import { contentHash, contextFiles, imageName, tagOf } from '../../infra/images/build-context.js';
import { buildImage } from '../../infra/images/build.js';
import { ensureImages, hasImage } from '../../infra/images/images.js';
import { contextOnDebian } from '../../infra/images/mirror.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import type { LabProgress } from './image.js';

const VERSION = '1.34';
const PROGRAMS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy', 'kubectl'];

/** The folder with the Dockerfile, the compose file and the manifests of the lab. */
export function kubeLabSource(): string {
  return join(composeDirectory(), 'labs', 'kubernetes');
}

/**
 * The name of the nodes' image; builds it if it is missing.
 * @throws EnvironmentError `NO_CONDA`, `IMAGE_BUILD_FAILED` or `DISK_FULL`.
 */
export async function ensureKubeImage(engine: Engine, progress: LabProgress): Promise<string> {
  const folder = kubeLabSource();
  const { names } = await ensureImages(engine, { targets: ['patroni'], ...progress });
  const name = imageName('kube-lab', tagOf(contentHash(folder, `${names.patroni} ${VERSION}`)));
  const build = async (): Promise<void> => {
    await fetchKubernetes(engine, progress);
    if (await hasImage(engine, name)) return;
    const bin = kubeProgramsFolder(engine);
    const made = Object.fromEntries(PROGRAMS.map((program) => [`bin/${program}`, readFileSync(join(bin, program))]));
    const context = await contextOnDebian({ folder, paths: contextFiles(folder), made });
    const variables = { PATRONI: names.patroni };
    await buildImage(engine, { target: 'kube-lab', name, context, suite: DEFAULT_SUITE, variables, ...progress });
  };
  await withLock('kube-lab-image', () => progress.log('another process builds the lab; waiting for it'), build);
  return name;
}

function platformOf({ architecture }: Engine): string {
  return /aarch64|arm64/.test(architecture) ? 'linux-aarch64' : 'linux-64';
}

/** Where Kubernetes' programs are kept, kubectl among them. */
export function kubeProgramsFolder(engine: Engine): string {
  return join(stateDirectory(), `kubernetes-${VERSION}-${platformOf(engine)}`, 'bin');
}

/** The user's own conda knows its mirror, and checks what it fetches. */
async function fetchKubernetes(engine: Engine, { log, signal }: LabProgress): Promise<void> {
  const prefix = dirname(kubeProgramsFolder(engine));
  if (existsSync(prefix)) return;
  const [conda] = ['micromamba', 'mamba', 'conda'].flatMap((program) => findProgram(program) ?? []);
  const hint = 'Install micromamba, and see that `micromamba search -c conda-forge kubernetes-server` finds it.';
  const fail = (why: string): Error => new EnvironmentError(why, { code: 'NO_CONDA', hint });
  if (conda === undefined) throw fail('the lab takes Kubernetes from conda-forge: it needs micromamba, mamba or conda');
  log(`fetching Kubernetes ${VERSION} from conda-forge`);
  const partial = `${prefix}.partial`;
  rmSync(partial, { recursive: true, force: true });
  const packages = ['server', 'node', 'client'].map((part) => `kubernetes-${part}=${VERSION}`);
  const options = ['--yes', '--quiet', '--no-deps', '--override-channels', '--channel', 'conda-forge'];
  await execa(conda, ['create', ...options, '--prefix', partial, ...packages], {
    env: { CONDA_SUBDIR: platformOf(engine), CONDA_OVERRIDE_GLIBC: '2.41' },
    stdin: 'ignore',
    timeout: timeout('imageBuild'),
    cancelSignal: signal,
  }).catch((cause: unknown) => {
    signal.throwIfAborted();
    throw fail(`cannot fetch Kubernetes from conda-forge: ${lastOutputLines(cause)}`);
  });
  renameSync(partial, prefix);
}
