import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imagesDirectory } from '../../../core/paths.js';
import type { Topology } from '../../components/topology-schema.js';
import type { ComposeService } from '../compose-services.js';
import { escaped } from '../custom-haproxy.js';
import type { ProgramContainer } from './containers.js';
import type { ProgramService } from './runner.js';

/** Where a container's start takes the folders of s6 from. */
const SERVICES = {
  patroni: '/opt/patroni/service',
  haproxy: '/opt/keepalived/haproxy/service',
  pgbouncer: '/opt/twin/service',
  client: '/opt/twin/service',
} as const;

const WRITTEN = '/opt/twin/written';

/** Each line of a program has its name in the container's log, which it shares. The last one may lack its end. */
const RUN = (name: string, script: string): string => `#!/bin/bash
exec > >(while IFS= read -r line || [ -n "$$line" ]; do printf '${name}: %s\\n' "$$line"; done) 2>&1
${script}`;

/** s6 gives 256 as the code of a program that a signal has ended. */
const FINISH = (name: string): string => `#!/bin/sh
[ "$$1" = 256 ] || echo "${name}: exited with code $$1"`;

/**
 * What a container needs to run these programs under s6, by their names. Their files travel in its variables, so the
 * images hold nothing of a user's.
 */
export function supervised(
  role: ProgramContainer['role'],
  services: Readonly<Record<string, ProgramService>>,
  { movesAddress }: { movesAddress: boolean },
): ComposeService {
  const folder = SERVICES[role];
  const files = Object.entries(services).flatMap(([name, service]): [string, string][] => [
    ...Object.entries(service.files),
    [`${folder}/${name}/run`, RUN(name, service.run)],
    [`${folder}/${name}/finish`, FINISH(name)],
  ]);
  if (movesAddress)
    files.push([`${folder}/vip/run`, escaped(readFileSync(join(imagesDirectory(), 'vip', 'watch'), 'utf8'))]);
  const writes = files.map(
    ([path, text], index) =>
      `printenv ${variable(index)} | install -D -m ${text.startsWith('#!') ? 755 : 644} /dev/stdin '${path}'`,
  );
  const script = [
    'set -e',
    `if [ ! -e ${WRITTEN} ]; then`,
    // The image for Consul has a vip-manager of ours.
    `rm -rf ${folder}/vip-manager`,
    ...writes,
    `install -D /dev/null ${WRITTEN}`,
    'fi',
    ...startOf(role),
  ];
  return {
    entrypoint: ['sh', '-c', script.join('\n')],
    environment: Object.fromEntries(files.map(([, text], index) => [variable(index), text])),
  };
}

const variable = (index: number): string => `CHAOS_PROGRAM_FILE_${index}`;

/** No process outlives the stop of a container, but files in /run do. */
function startOf(role: ProgramContainer['role']): string[] {
  if (role === 'patroni') return ['exec /opt/patroni/start'];
  return [
    'rm -rf /run/service /run/keepalived /run/*.pid',
    ...(role === 'haproxy'
      ? [
          '[ -e /tmp/haproxy.cfg ] || s6-setuidgid haproxy /opt/haproxy/configure > /dev/null',
          'install -d -o haproxy -g haproxy /run/haproxy',
        ]
      : []),
    `cp -r ${SERVICES[role]} /run/service`,
    'exec s6-svscan /run/service',
  ];
}

/** How faults reach the supervisor of each of these programs. */
export function supervisorsOf(names: readonly string[]): NonNullable<Topology['proxySupervisor']> {
  return Object.fromEntries(
    names.map((name) => {
      const service = `/run/service/${name}`;
      const pid = ['s6-svstat', '-o', 'pid', service];
      return [name, { pid, killAndKeepDown: ['s6-svc', '-Ok', service], start: ['s6-svc', '-u', service] }];
    }),
  );
}
