import { readStackEtcd } from './programs/etcd/load.js';
import { readStackHaproxy } from './programs/haproxy/load.js';
import type { Running } from '../cluster/components/known-bugs/bug.js';
import { readStackPatroni } from './programs/patroni/load.js';
import { readStackPgbouncer } from './programs/pgbouncer/load.js';
import { readStackVirtualIp } from './programs/vip/load.js';
import { assembleDeployment } from './assemble.js';
import type { Deployment } from './deployment.js';
import type { SourceLine } from '../cluster/source/origin.js';
import type { TwinPart } from './program-kind.js';

/** A stack as a source: a stack file describes a deployment in the twin's names. */
export interface StackSource {
  stack: TwinPart & { routes?: readonly string[] };
  releases: Running | undefined;
  /** Returns the line of a key, such as ['programs', '0', 'file']. The text of a block starts on the next line. */
  locate: (path: readonly string[]) => SourceLine | undefined;
}

export function readStackDeployment(source: StackSource): Deployment {
  const programs = {
    patroni: readStackPatroni(source),
    etcd: readStackEtcd(source),
    virtualIp: readStackVirtualIp(source),
    haproxy: readStackHaproxy(source),
    pgbouncer: readStackPgbouncer(source),
  };
  return assembleDeployment(programs, source.stack.dcsNodes);
}
