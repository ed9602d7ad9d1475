import type { Endpoint } from '../../core/http.js';
import type { PublishedPort } from './cluster.js';
import type { LogSource } from './log-source.js';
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

/** What starts and stops a program in the place of a systemd service, as commands of its host. */
export interface Supervisor {
  /** It completes "has": "the restart policy always". */
  policy: string;
  /** Harmless if it runs. */
  start: string;
  restart: string;
  /** Succeeds if its start is so long ago that the program should run by now. */
  hasStarted: string;
  /** An orderly stop, which becomes a kill after `stopMs`. */
  stop: string;
  stopTitle: string;
  stopMs: number;
  /** Succeeds if the last stop has ended in that kill. */
  wasKilled: string;
}

/** How a host acts on a program that is enclosed there, with processes, files and perhaps a network of its own. */
export interface Controls {
  /** Of what encloses it. `obstacle` and `refusal` complete it to a sentence. */
  title: string;
  /** Prints the pids of all processes in there, as the host knows them. */
  processes: string;
  /** Kills them all, and keeps them down unless a unit starts them. */
  kill: string;
  /** Absent where the program's `unit` starts and stops it. */
  supervisor?: Supervisor | undefined;
  /** PID 1 in there has the program's command line, and has only forked it. */
  isForked: boolean;
  /** The host forwards its packets, so they pass neither the input nor the output hook. */
  isForwarded: boolean;
  startsAtBoot: boolean;
  logs: readonly LogSource[];
  /** Why no drill is done on its cluster. */
  obstacle?: string | undefined;
  /** Why no fault may end it. */
  refusal?: string | undefined;
}

/** How a program runs on a host, or in a container that is run like one. Has no secrets but those of `argv`. */
export interface RunningProgram {
  name: ProgramName;
  argv: readonly string[];
  /** The systemd service that is its own. */
  unit?: string | undefined;
  controls?: Controls | undefined;
  /** Of a Patroni: that of its PostgreSQL. */
  dataDirectory?: string | undefined;
  /** The active units that stop with its own, directly or through others. */
  dependants?: readonly string[];
  /** Those of them that have no unit file, as after `systemd-run`. */
  transientDependants?: readonly string[];
  /** The longest that systemd waits in a stop of its unit and of those. */
  stopMs?: number;
  /** Of a Patroni: the device that it arms while it leads. */
  watchdog?: string | undefined;
  /** Only of a program that moves addresses between hosts; empty where they could not be read. */
  virtualIps?: readonly string[] | undefined;
  /** Where it answers. Without any, only its unit can tell that it runs. */
  ports?: readonly AskedPort[];
}
