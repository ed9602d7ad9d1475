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

const OF_ROUTE: readonly (Sign | undefined)[] = ['no-way-in', 'write-dead-end', 'read-dead-end', 'speaks-http'];

/** Whether the nodes formed a cluster, and only the route of the applications does not lead to it. */
export function hasFormed({ primaries, problems }: NoCluster): boolean {
  return primaries.length < 2 && problems.length > 0 && problems.every(({ sign }) => OF_ROUTE.includes(sign));
}

/** What became of the user's configuration, as a clause. Unless `isCertain`, our test cluster may be at fault. */
export function describeNoCluster(isFormed: boolean, isCertain = true): string {
  const doubt = ', but it may differ from yours';
  if (isFormed)
    return isCertain
      ? 'the cluster formed, but applications cannot use it'
      : `applications cannot use the test cluster${doubt}`;
  return isCertain ? 'this configuration formed no cluster' : `the test cluster did not form${doubt}`;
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
