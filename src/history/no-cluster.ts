/** Why a node of a twin does not do its work. */
export interface ClusterProblem {
  node: string;
  text: string;
  logLine?: string;
  /** A path in the layout, `nodes.patroni1.postgres.hba`, or a line of the stack's haproxy.cfg, `haproxy:12`. */
  setting?: string;
}

/** Why the configuration of a twin forms no cluster that clients can use. */
export interface NoCluster {
  primaries: string[];
  problems: ClusterProblem[];
}
