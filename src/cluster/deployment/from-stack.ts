import { readStackEtcd } from '../components/etcd/deployment/load.js';
import { readStackHaproxy } from '../components/haproxy/deployment/load.js';
import type { Running } from '../components/known-bugs/bug.js';
import { readStackPatroni } from '../components/patroni/deployment/load.js';
import { readStackPgbouncer } from '../components/pgbouncer/deployment/load.js';
import { readStackVirtualIp } from '../components/vip/deployment/load.js';
import { assembleDeployment } from './assemble.js';
import type { Deployment } from './deployment.js';
import type { SourceLine } from './origin.js';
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
