import type { Launch } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';

/** Consul and ZooKeeper get no launch in a source, but their members are counted. */
export type ContainerProgram = Launch['program'] | 'consul' | 'zookeeper';

interface Conventions {
  affects: NonNullable<Change['affects']>;
  /** Matches the option before the path of a configuration. Without it, that path is an operand. */
  option?: RegExp;
  /** The files that it reads of a folder. */
  ending?: RegExp;
  /** The variables that it reads. A program without any needs a file. */
  variables?: RegExp;
  /** Images that start it with the given configuration, and the file that it reads there by default. */
  images?: RegExp;
  file?: string;
  /** The variable that names its configuration. */
  fileVariable?: string;
  /** Matches `name:release` of further images whose tag is its release. */
  tagged?: RegExp;
  /** Of a DCS whose members are only counted: matches the launch of a voting member. */
  voter?: RegExp;
  /** Patroni names only a local agent, and none of the members. */
  hasAgents?: true;
}

export const PROGRAMS: Readonly<Record<ContainerProgram, Conventions>> = {
  patroni: { affects: 'cluster', ending: /\.ya?ml$/, variables: /^PATRONI_/ },
  etcd: {
    affects: 'dcs',
    option: /^--?config-file$/,
    variables: /^ETCD_/,
    fileVariable: 'ETCD_CONFIG_FILE',
    tagged: /\/etcd:3\./,
    images: /(coreos|etcd-development|k8s\.io|bitnami\w*)\/etcd$/,
  },
  haproxy: {
    affects: 'way',
    option: /^-f$/,
    ending: /\.cfg$/,
    images: /^haproxy(tech\/.*)?$/,
    file: '/usr/local/etc/haproxy/haproxy.cfg',
  },
  pgbouncer: { affects: 'way', images: /^edoburu\/pgbouncer$/, file: '/etc/pgbouncer/pgbouncer.ini' },
  keepalived: { affects: 'way', option: /^(-f|--use-file)$/, file: '/etc/keepalived/keepalived.conf' },
  'vip-manager': { affects: 'way', option: /^--config$/, variables: /^VIP_/, images: /^cybertec[\w-]*\/vip-manager$/ },
  consul: {
    affects: 'dcs',
    option: /^--?config-(file|dir)$/,
    ending: /\.(json|hcl)$/,
    variables: /^CONSUL_/,
    images: /consul$/,
    file: '/consul/config',
    hasAgents: true,
    voter: /^--?(server(=true)?|dev)$|\bserver"? *[:=] *true|MODE=server/m,
  },
  zookeeper: { affects: 'dcs', option: /^--config$/, variables: /^ZOO/, images: /zookeeper$/, voter: /^/ },
};

export function isProgram(name: string): name is ContainerProgram {
  return Object.hasOwn(PROGRAMS, name);
}

export function isModelled(program: ContainerProgram): program is Launch['program'] {
  return PROGRAMS[program].voter === undefined;
}

/** Splits `library/haproxy:3.0-alpine` into `haproxy` and `3.0`, and finds the program that it is named after. */
export function parseImageName(image: string): {
  name: string;
  release: string | undefined;
  program: ContainerProgram | undefined;
} {
  const [name = '', tag = ''] = image.replaceAll(/^(docker\.io\/)?(.*library\/)?|@.*/g, '').split(/:(?=[^/]*$)/);
  const last = name.replace(/.*\//, '').replace('spilo', 'patroni');
  const [program] = Object.keys(PROGRAMS)
    .filter(isProgram)
    .filter(
      (one) =>
        new RegExp(`(^|[-_])${one}($|[-_\\d])`).test(last) && !/exporter|template|ui\b|browser|viewer/.test(last),
    )
    .toSorted((a, b) => last.indexOf(a) - last.indexOf(b));
  return { name, program, release: /^v?(\d+(\.\d+){0,2})(-|$)/.exec(tag)?.[1] };
}
