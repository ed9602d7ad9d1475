import type { ProgramName } from './program.js';
import type { Runner } from './runner.js';

/** The programs that run beside the main one of a container. etcd and HAProxy are the main ones of theirs. */
export const RUNNERS: Readonly<Partial<Record<ProgramName, Runner>>> = {};
