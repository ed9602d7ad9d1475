import type { Endpoint } from '../../core/http.js';
import type { PublishedPort } from './cluster.js';
import type { ProcessName } from './process-models.js';

/** No scenario can signal vip-manager, but a fault on its host has to know it. */
export type ProgramName = ProcessName | 'vip-manager';

/** Where this machine asks a program for a sign of life. */
export interface AskedPort extends Endpoint {
  tunnel?: PublishedPort['tunnel'];
  hasTls?: true;
}

/** A program that has to answer on one of its ports before a fault counts as healed. Journals store it. */
export interface AskedProgram {
  name: ProgramName;
  ports: readonly AskedPort[];
}

/** How a program runs on a host, or in a container that is run like one. Has no secrets but those of `argv`. */
export interface RunningProgram {
  name: ProgramName;
  argv: readonly string[];
  /** The systemd service that is its own. */
  unit?: string | undefined;
  /** Of a Patroni: that of its PostgreSQL. */
  dataDirectory?: string | undefined;
  /** It is PID 1 of its container, and so ignores SIGKILL and SIGSTOP from inside. */
  isInit?: boolean;
  /** The active units that stop with its own, directly or through others. */
  dependants?: readonly string[];
  /** The longest that systemd waits in a stop of its unit and of those. */
  stopMs?: number;
  /** Of a Patroni: the device that it arms while it leads. */
  watchdog?: string | undefined;
  /** Only of a program that moves addresses between hosts; empty where they could not be read. */
  virtualIps?: readonly string[] | undefined;
  /** Where it answers. Without any, only its unit can tell that it runs. */
  ports?: readonly AskedPort[];
}
