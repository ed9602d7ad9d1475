import type { TlsPart } from '../../components/tls.js';
import type { Program } from './program.js';

/** What a runner may ask about the twin. Addresses are variables of its compose file. */
export interface RunnerContext {
  programs: readonly Program[];
  /** That of the twin's subnet. With a longer one, a holder would use the virtual IP as its source address. */
  prefixLength: string;
  /**
   * The address for a stand-in. A shared host has several containers: this is the one that listens at `port`, else the
   * one that runs the same program.
   */
  addressOf(host: string, port?: number): string;
  /** The text for Compose: `$` is escaped, and each stand-in is replaced as by `addressOf`, with the port after it. */
  resolve(text: string): string;
  /** The name of the member on a host. */
  nameMember(host: string): string;
  hasTls(part: TlsPart): boolean;
  /** Whether a program of this host runs in the same container, and so shares its processes and its loopback. */
  isInContainer(program: Program['program'] | 'patroni'): boolean;
}

/** A supervised service in the container of its host. All texts are for Compose, as `resolve` gives them. */
export interface ProgramService {
  /** By absolute path. They are written at the container's first start, readable by all; one with `#!` can be run. */
  files: Record<string, string>;
  /** A shell script that ends in `exec`, run as root. What it prints goes to the container's log. */
  run: string;
}

/** How a twin runs one kind of program beside the main one of a container. */
export interface Runner {
  /** Debian's, added to the container's image. */
  packages(program: Program): string[];
  service(program: Program, context: RunnerContext): ProgramService;
  /** How long it may need to put its address in place, once the cluster is whole. */
  patienceMs?(program: Program): number;
  /** For how long it tries no other connection to its server after one has failed. */
  retryMs?(program: Program): number;
}
