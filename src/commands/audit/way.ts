import { releasesOf, statedReleases } from '../../cluster/components/known-bugs/find.js';
import { listImpliedPoolers } from '../../cluster/components/pgbouncer/deployment/load.js';
import type { Program, ProgramName } from '../../cluster/topology/programs/program.js';
import { wayOf, type Way } from '../../cluster/topology/programs/way.js';
import type { Input } from './input.js';

/** The way that the rules follow and the drawing shows. --running names a release also for a stack file. */
export function wayIn({ stack, running }: Input): Way {
  const [version] = releasesOf({ releases: statedReleases(running) }, 'vip-manager');
  const named: Partial<Record<ProgramName, Pick<Program, 'version'>>> = version ? { 'vip-manager': { version } } : {};
  const programs = (stack.programs ?? listImpliedPoolers(stack)).map((one) => ({ ...one, ...named[one.program] }));
  return wayOf({ ...stack, programs });
}
