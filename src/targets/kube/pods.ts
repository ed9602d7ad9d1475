import type { KubeRef } from '../../infra/remote/kube/kubectl.js';

/** Where the kubelet's probes of a pod may come from, and the ports that they go to. */
export interface Probes {
  addresses: readonly string[];
  ports: readonly number[];
}

export interface PodMember {
  isLeader: boolean;
  /** The folder of Patroni's service under runit or s6. Absent where its container ends with it. */
  service?: string | undefined;
  probes: Probes;
  whyNotReplaced?: string | undefined;
  whyNotEvicted?: string | undefined;
}

/** The pods of a cluster on Kubernetes, as faults need to know them. */
export interface DrillPods {
  /** The pod from which the load connects to the Services. It exists only during a run. */
  client: { ref: KubeRef; manifest: object };
  /** Where pods reach the API: its Service, and its servers. */
  api: { address: string; port: number }[];
  /** Of the ephemeral container that sets packet rules. */
  toolsImage: string;
  /** Why something cannot be done here. */
  obstacles: Partial<Record<'deletion' | 'rules' | 'signal' | 'kill', string | undefined>>;
  /** By the name of each member's pod, as it was when the cluster was found. */
  members: Readonly<Record<string, PodMember>>;
  /** Only in our own lab: the containers of its control plane, and of each pod's node. */
  lab?: { controlPlane: string; nodeOf: Readonly<Record<string, string>> } | undefined;
}
