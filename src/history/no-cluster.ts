import { fingerprintError } from './log-error.js';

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

/** Why a node of a test cluster does not do its work. */
export interface ClusterProblem {
  node: string;
  text: string;
  logLine?: string;
  sign?: Sign;
  /** A path in the layout, `nodes.patroni1.postgres.hba`, a line of haproxy.cfg, `haproxy:12`, or a `placeKey`. */
  setting?: string;
  /** The parameter of PostgreSQL that `logLine` names. */
  parameter?: string;
  /** Where the user's files have that setting or parameter: "patroni.yml:12". */
  at?: string;
}

/** Why the user's configuration forms no cluster that clients can use. */
export interface NoCluster {
  primaries: string[];
  problems: ClusterProblem[];
  /** The lines of the user's files that their programs go on without. */
  ignoredLines?: ClusterProblem[];
}

/** The problems as sentences, each with its quote and the user's line. Nodes that fail alike share one quote. */
export function describeProblems(problems: readonly ClusterProblem[]): string {
  const keyOf = ({ text, logLine, at }: ClusterProblem): string => `${at} ${fingerprintError(logLine ?? text)}`;
  const sentences = [...new Set(problems.map(keyOf))].map((key) => {
    const alike = problems.filter((problem) => keyOf(problem) === key);
    const { logLine, at, parameter } = alike[0] ?? {};
    const texts = [...new Set(alike.map(({ text }) => text))].join(', and ');
    const quote = logLine === undefined || texts.includes(logLine) ? '' : `: “${logLine}”`;
    const setting = parameter === undefined ? at : `${parameter}${at === undefined ? '' : ` at ${at}`}`;
    return `${texts}${quote}.${setting === undefined ? '' : ` See ${setting}.`}`;
  });
  return sentences.join(' ');
}
