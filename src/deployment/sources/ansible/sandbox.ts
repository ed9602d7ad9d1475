import { Readable } from 'node:stream';
import { EnvironmentError, messageOf } from '../../../core/errors.js';
import { timeout } from '../../../core/timeouts.js';
import { connectEngine, type Engine } from '../../../infra/docker/engine.js';
import { execute, runCommand } from '../../../infra/docker/exec.js';
import { forceRemove } from '../../../infra/docker/force-remove.js';
import {
  PROJECT,
  PROJECT_LABEL,
  ROLE_LABEL,
  RUN_LABEL,
  newRunOwner,
  runLabelOf,
} from '../../../infra/docker/labels.js';
import type Docker from 'dockerode';
import { COPY_ROOT, RENDERER_ROOT, locateInCopy, locateOriginal, packCopy } from './copy.js';
import { answerSchema, INVALID, type RenderRequest, type Rendering } from './rendering.js';
import { parseAnswer } from '../../../core/json.js';
import { compareVariants } from './variants.js';
import { join } from 'node:path';
import { withLock } from '../../../core/machine-lock.js';
import { imagesDirectory } from '../../../core/paths.js';
import { contentHash, contextFiles, imageName, tagOf } from '../../../infra/images/build-context.js';
import { buildImage } from '../../../infra/images/build.js';
import { hasImage } from '../../../infra/images/images.js';
import { contextOnDebian } from '../../../infra/images/mirror.js';
import { DEFAULT_SUITE } from '../../../core/packages.js';
import { ensureBaseImage } from '../../../infra/setup/base-image.js';
import { readHost } from '../../../infra/setup/host.js';

const MEMORY_BYTES = 1024 ** 3;
const MOST_PROCESSES = 32;
const MOST_CHARACTERS = 128 * 1024 ** 2;
const OTHER_WAYS = 'give the finished files with --patroni and --haproxy, or read the hosts with --ssh HOSTS.';

export interface Sandbox {
  docker: Docker;
  id: string;
  roots: readonly string[];
}

/**
 * Does `work` in a container without a network. Its copy of `roots` belongs to root, so the renderer cannot write it.
 * If this process is killed, the container removes itself at its time limit, unless a sweep comes first.
 */
export async function withSandbox<T>(roots: readonly string[], work: (sandbox: Sandbox) => Promise<T>): Promise<T> {
  const engine = await connectEngine().catch((cause: unknown) => {
    throw new EnvironmentError(`Ansible's templates are rendered in a container: ${messageOf(cause)}`, {
      code: cause instanceof EnvironmentError ? cause.code : INVALID.code,
      hint: `Start Docker or run \`patroni-chaos setup\`. Without an engine, ${OTHER_WAYS}`,
      cause,
    });
  });
  const { docker } = engine;
  const archives = await packCopy(roots);
  const container = await docker.createContainer({
    Image: await ensureAnsibleImage(engine, (line) => void process.stderr.write(`${line}\n`)),
    Entrypoint: ['sleep', String((timeout('ansibleRender') + timeout('engineAnswer')) / 1000)],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(newRunOwner(false)), [ROLE_LABEL]: 'helper' },
    HostConfig: {
      AutoRemove: true,
      NetworkMode: 'none',
      ReadonlyRootfs: true,
      Tmpfs: { [COPY_ROOT]: 'noexec,mode=755', [RENDERER_ROOT]: 'noexec,mode=755', '/tmp': 'noexec,mode=1777' },
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
      Memory: MEMORY_BYTES,
      MemorySwap: MEMORY_BYTES,
      PidsLimit: MOST_PROCESSES,
    },
  });
  try {
    await container.start();
    // No file is replaced, so no link of the repository can lead a later entry over the renderer.
    await execute(docker, container.id, ['tar', '-x', '--ignore-zeros', '--skip-old-files', '-C', '/'], {
      stdin: Readable.from(archives),
      timeoutMs: timeout('engineAnswer'),
    });
    return await work({ docker, id: container.id, roots });
  } finally {
    await forceRemove(container).catch(() => undefined);
  }
}

/** Runs the renderer. @throws EnvironmentError `IMPORT_ANSIBLE` if it fails or meets a limit. */
export async function render({ docker, id, roots }: Sandbox, request: RenderRequest): Promise<Rendering> {
  const [playbooks, inventory] = [request.playbooks.map(locateInCopy), request.inventory.map(locateInCopy)];
  const originals = new Map<string, string>();
  const restorePath = (key: string, value: unknown): unknown => {
    if (key === 'text' || typeof value !== 'string' || !value.startsWith(`${COPY_ROOT}/`)) return value;
    if (!originals.has(value)) originals.set(value, locateOriginal(value, roots));
    return originals.get(value);
  };
  let output = '';
  const timeoutMs = timeout('ansibleRender');
  const { exitCode, stderr } = await runCommand(docker, id, ['python3', '-I', `${RENDERER_ROOT}/main.py`], {
    user: 'nobody',
    stdin: Readable.from([JSON.stringify({ ...request, playbooks, inventory })]),
    timeoutMs,
    onOutput: (text, from) => {
      if (from === 'stdout' && output.length < MOST_CHARACTERS) output += text;
    },
  });
  if (exitCode === 0 && output.length < MOST_CHARACTERS) {
    const answer = answerSchema.parse(parseAnswer(output, "Ansible's renderer", restorePath));
    if ('plans' in answer) return compareVariants(answer);
    throw new EnvironmentError(`expected ansible-core 2.19 in the renderer's image, got ${answer.otherRelease}`, {
      ...INVALID,
      hint: `Update patroni-chaos, or ${OTHER_WAYS}`,
    });
  }
  // Python's message may quote a secret, so only the error's class is told.
  const error = stderr.match(/^[\w.]+(Error|Exception)\b/gm)?.at(-1) ?? 'an error';
  const cause = exitCode === null ? `its limit of ${timeoutMs / 1000} s` : exitCode === 1 ? error : 'its memory limit';
  throw new EnvironmentError(`the rendering of Ansible's templates has stopped at ${cause}`, {
    ...INVALID,
    hint: `Name one playbook after the folder, ${OTHER_WAYS}`,
  });
}

/** Returns the name of the image with ansible-core, and builds it if it is missing. @throws as buildImage */
async function ensureAnsibleImage(engine: Engine, log: (line: string) => void): Promise<string> {
  const folder = join(imagesDirectory(), 'ansible');
  const name = imageName('ansible', tagOf(contentHash(folder)));
  const build = async (): Promise<void> => {
    if (await hasImage(engine, name)) return;
    await ensureBaseImage(engine, readHost(), { info: log });
    const context = await contextOnDebian({ folder, paths: contextFiles(folder) });
    await buildImage(engine, { target: 'ansible', name, context, suite: DEFAULT_SUITE, log });
  };
  if (!(await hasImage(engine, name)))
    await withLock('ansible-image', () => log('another process builds the image of Ansible; waiting for it'), build);
  return name;
}
