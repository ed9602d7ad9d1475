import type Docker from 'dockerode';
import type { Cluster } from '../../cluster/components/cluster.js';
import { programSchema } from '../../cluster/topology/programs/program.js';
import {
  countExits,
  ignoredBy,
  linesOf,
  refusalOf,
  type ProgramLog,
} from '../../cluster/topology/programs/refusals.js';
import { sleep } from '../../core/wait.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { lastLogLines } from '../../infra/docker/container-log.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { findKey } from '../../core/node-names.js';

/** A program reads its file at its start, and shares the log with Patroni. */
const LOG_LINES = 3000;
/** s6 starts a program again after a second. */
const TWO_STARTS_MS = 3500;

type Look = ProgramLog & { hasEnded: boolean };

/** Watches what the user's programs say against their files while a twin comes up. */
export class Refusals {
  /** The lines that the programs go on without, as of the last look. */
  ignored: ClusterProblem[] = [];
  /** By program: how often it had ended when the cluster first had a leader. Until then it may lack its DCS. */
  private excused: number[] | undefined;

  constructor(
    private readonly docker: Docker,
    private readonly cluster: Pick<Cluster, 'nodes' | 'topology'>,
  ) {}

  /** The programs whose container has ended, or that end again and again. */
  async look(hasLeader: boolean): Promise<ClusterProblem[]> {
    return this.judge(await this.read(), hasLeader);
  }

  /** As `look`, for a twin that works: it may do so without one member or proxy. */
  async lastLook(signal: AbortSignal): Promise<ClusterProblem[]> {
    const looks = await this.read();
    const problems = this.judge(looks, true);
    if (problems.length > 0 || looks.every((one) => countExits(one) === 0)) return problems;
    await sleep(TWO_STARTS_MS, signal);
    return this.look(true);
  }

  private judge(looks: readonly Look[], hasLeader: boolean): ClusterProblem[] {
    if (hasLeader) this.excused ??= looks.map(countExits);
    const refusing = looks.filter(
      (one, index) => one.hasEnded || countExits(one) >= (this.excused?.[index] ?? Infinity) + 2,
    );
    this.ignored = looks.filter((one) => !refusing.includes(one)).flatMap(ignoredBy);
    return refusing.flatMap((one) => refusalOf(one) ?? []);
  }

  private read(): Promise<Look[]> {
    const { nodes, topology } = this.cluster;
    const looks = nodes.flatMap((node) =>
      (topology.twin?.programs?.[findKey(node)] ?? []).map(async (written): Promise<Look> => {
        const program = programSchema.parse(written);
        const isMain = node.role === program.program;
        const id = containerIdOf(node);
        const hasEnded = isMain && (await this.docker.getContainer(id).inspect()).State.Status === 'exited';
        const lines = linesOf(program.program, isMain, await lastLogLines(this.docker, id, LOG_LINES));
        return { ...program, node: node.name, lines, hasEnded };
      }),
    );
    return Promise.all(looks);
  }
}
