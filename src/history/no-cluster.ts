/** What a problem is, where neither its log line nor its setting tells a rule. */
export type Sign =
  | 'program-refuses'
  | 'dcs-member-out'
  | 'dcs-split'
  | 'dcs-address'
  | 'dcs-api'
  | 'replication-refused'
  | 'rewind-refused'
  | 'patroni-locked-out'
  | 'speaks-http'
  | 'no-way-in'
  | 'write-dead-end'
  | 'read-dead-end';

/** Why a node of a twin does not do its work. */
export interface ClusterProblem {
  node: string;
  text: string;
  logLine?: string;
  sign?: Sign;
  /** A path in the layout, `nodes.patroni1.postgres.hba`, a line of haproxy.cfg, `haproxy:12`, or a `placeKey`. */
  setting?: string;
}

/** Why the configuration of a twin forms no cluster that clients can use. */
export interface NoCluster {
  primaries: string[];
  problems: ClusterProblem[];
  /** The lines of the user's files that their programs go on without. */
  ignoredLines?: ClusterProblem[];
}
