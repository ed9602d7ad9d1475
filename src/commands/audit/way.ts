import { releasesOf, statedReleases } from '../../cluster/components/known-bugs/find.js';
import { LOAD_DATABASES } from '../../cluster/components/pgbouncer/config-file.js';
import type { Program, ProgramName } from '../../cluster/topology/programs/program.js';
import { addressStandIn } from '../../cluster/topology/programs/stand-ins.js';
import { wayOf, type Way } from '../../cluster/topology/programs/way.js';
import type { Input, Stack } from './input.js';

/** The way that the rules follow and the drawing shows. --running names a release also for a stack file. */
export function wayIn({ stack, running }: Input): Way {
  const [version] = releasesOf({ releases: statedReleases(running) }, 'vip-manager');
  const named: Partial<Record<ProgramName, Pick<Program, 'version'>>> = version ? { 'vip-manager': { version } } : {};
  const programs = (stack.programs ?? poolersOfSettings(stack)).map((one) => ({ ...one, ...named[one.program] }));
  return wayOf({ ...stack, programs });
}

/** A stack without `programs` tells only the nodes that its PgBouncer names: a central one, or one on each node. */
function poolersOfSettings({ layout, settings, nodes = 3 }: Stack): Program[] {
  const named = layout?.poolerHosts ?? settings.pgbouncerHost?.split(',') ?? [];
  if (!layout?.poolerHosts && named.length < 2) return [];
  const entry = `${LOAD_DATABASES.write} = host=${named.map(addressStandIn).join(',')}`;
  const file = `[databases]\n${entry}\n[pgbouncer]\nlisten_addr = *\n`;
  const hosts = layout?.poolerHosts
    ? ['proxy2']
    : Array.from({ length: nodes }, (_one, index) => `patroni${index + 1}`);
  return hosts.map((host) => ({ program: 'pgbouncer', host, file }));
}
