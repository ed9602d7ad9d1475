import { keepalivedRunner } from './keepalived.js';
import { pgbouncerRunner } from './pgbouncer.js';
import type { ProgramName } from './program.js';
import type { Runner } from './runner.js';
import { vipManagerRunner } from './vip-manager.js';

/** The programs that run beside the main one of a container. etcd and HAProxy are the main ones of theirs. */
export const RUNNERS: Readonly<Partial<Record<ProgramName, Runner>>> = {
  keepalived: keepalivedRunner,
  pgbouncer: pgbouncerRunner,
  'vip-manager': vipManagerRunner,
};
