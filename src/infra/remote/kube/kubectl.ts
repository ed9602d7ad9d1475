import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { delimiter, resolve } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { EnvironmentError } from '../../../core/errors.js';
import { findProgram, lastOutputLines } from '../../../core/programs.js';
import { tied } from '../../../core/tied-process.js';
import { timeout } from '../../../core/timeouts.js';
import type { NodeRef } from '../remote.js';
import { parseAnswer } from '../../../core/json.js';

/** A namespace, as the user's kubectl reaches it. Plain data: a later `heal` must not go by another current context. */
export interface KubeAccess {
  namespace: string;
  /** Absent in a pod, where kubectl has no configuration. */
  context?: string | undefined;
  /** The value of KUBECONFIG; empty for kubectl's own default. */
  kubeconfig: string;
}

/** A container of a pod. Without a pod it stands for the API or a Service, on which nothing runs. */
export interface KubeRef {
  via: 'kube';
  id: string;
  access: KubeAccess;
  pod?: string;
  container?: string;
}

/** The options `--kube`, `--context` and `--kubeconfig`. */
export interface KubeOptions {
  /** NAMESPACE/CLUSTER */
  kube?: string | undefined;
  context?: string | undefined;
  kubeconfig?: string | undefined;
}

const configSchema = z.object({
  'current-context': z.string(),
  clusters: z.tuple([z.object({ name: z.string(), cluster: z.object({ server: z.string() }) })]),
});

export function refOf(access: KubeAccess, pod: string, container: string): KubeRef {
  return { via: 'kube', id: `${access.namespace}/${pod}`, access, pod, container };
}

/** @throws Error (a bug) for a node that is not on Kubernetes. */
export function kubeRefOf(ref: NodeRef): KubeRef {
  if (ref.via !== 'kube') throw new Error(`${ref.id} is not on Kubernetes`);
  return ref;
}

export function noKubectl(said: string, cause?: unknown): EnvironmentError {
  const hint = '`kubectl get pods` must work in that namespace without a prompt. See --context and --kubeconfig.';
  return new EnvironmentError(`cannot reach Kubernetes by kubectl: ${said.trim()}`, { code: 'KUBECTL', hint, cause });
}

/** Fixes the context that these options lead to now. `cluster` is Patroni's; `name` and `server` are of Kubernetes. */
export async function accessOf(
  options: KubeOptions,
): Promise<{ access: KubeAccess; cluster: string; name: string; server: string }> {
  const [namespace = '', cluster = ''] = options.kube?.split('/') ?? [];
  if (findProgram('kubectl') === null) throw noKubectl('there is no kubectl on the PATH');
  const paths = (options.kubeconfig ?? process.env['KUBECONFIG'] ?? '').split(delimiter).filter(Boolean);
  const kubeconfig = paths.map((path) => resolve(path)).join(delimiter);
  const given = { namespace, context: options.context, kubeconfig };
  try {
    const view = [...optionsOf(given), 'config', 'view', '--minify', '--output', 'json'];
    const { stdout } = await execa('kubectl', view, { env: { KUBECONFIG: kubeconfig }, timeout: timeout('answer') });
    const config = configSchema.parse(parseAnswer(stdout, 'kubectl'));
    const [{ name, cluster: kubernetes }] = config.clusters;
    const access = { ...given, context: given.context ?? config['current-context'] };
    return { access, cluster, name, server: kubernetes.server };
  } catch (error) {
    const isInPod = process.env['KUBERNETES_SERVICE_HOST'] !== undefined && given.context === undefined;
    if (isInPod && kubeconfig === '') return { access: given, cluster, name: '', server: '' };
    // Not as the cause: that has the output, which is the user's kubeconfig.
    throw noKubectl(lastOutputLines(error));
  }
}

function optionsOf({ namespace, context }: KubeAccess): string[] {
  return [...(context === undefined ? [] : [`--context=${context}`]), `--namespace=${namespace}`];
}

/** Starts kubectl. Detached, since faults are healed after Ctrl-C. */
export function spawnKubectl(access: KubeAccess, words: readonly string[]): ChildProcessWithoutNullStreams {
  const env = { ...process.env, KUBECONFIG: access.kubeconfig };
  const child = tied(spawn('kubectl', [...optionsOf(access), ...words], { detached: true, env }));
  child.stdin.on('error', () => undefined);
  return child;
}

export function spawnIn(
  { access, pod = '', container }: KubeRef,
  argv: readonly string[],
): ChildProcessWithoutNullStreams {
  return spawnKubectl(access, ['exec', '--stdin', `--container=${container}`, pod, '--', ...argv]);
}
