import type { KubeRef } from '../remote/kube/kubectl.js';

/** The pods of a cluster on Kubernetes, as faults need to know them. */
export interface DrillPods {
  /** The pod from which the load connects to the Services. It exists only during a run. */
  client: { ref: KubeRef; manifest: object };
  /** Where pods reach the API: its Service, and its servers. */
  api: { address: string; port: number }[];
  /** The ports of a pod to which the Services lead. */
  clientPorts: number[];
  /** Of the ephemeral container that sets packet rules. */
  toolsImage: string;
  /** Why something cannot be done here. */
  obstacles: Partial<Record<'deletion' | 'eviction' | 'rules' | 'kill', string | undefined>>;
  /** Only in our own lab: the containers of its control plane, and of each pod's node. */
  lab?: { controlPlane: string; nodeOf: Readonly<Record<string, string>> } | undefined;
}
