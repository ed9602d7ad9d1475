import type { ProgramsInForce } from '../../history/effective-config.js';
import type { NodeRole } from './cluster.js';

/** A program, or a process of one, that the fault `process` can signal. Reports read it, so it imports no driver. */
export interface ProcessModel {
  /** Its name in reports. Absent: they do not name it. */
  title?: string;
  /**
   * Arguments of pgrep. With `-f`, brackets around a letter keep the pattern from matching the command line of the
   * script that holds it.
   */
  pgrep: string;
  /** Its command line, also in images that are not ours. Absent: it is not looked for there. */
  command?: RegExp;
  /** The roles of the nodes that run it. */
  roles: readonly NodeRole[];
  /** It answers the clients of a DCS or a proxy. */
  isServer?: true;
  /** Its oldest process only watches over those that serve. */
  isServedByChildren?: true;
  /** On SIGTERM it only refuses new clients, until the last one has left. */
  waitsForClients?: true;
  /** The signal `keep-down` is possible. */
  canBeKeptDown?: true;
  /** As PID 1 it only reaps and passes signals on, and a child with the same command line does the work. */
  forksAsInit?: true;
}

/** A program that takes clients of PostgreSQL and connects them to a server. */
export interface ProxyModel extends ProcessModel {
  title: string;
  /** Where it usually takes them, also in projects that are not ours. */
  usualPorts: readonly number[];
  /** The name of its observer in histories. */
  observer: string;
  /**
   * Only of a pooler, which keeps sessions of its own at the servers: how long one belongs to a client, `session` or
   * `transaction`. Undefined in a run without it.
   */
  poolMode?: (config: ProgramsInForce) => string | undefined;
}
