/** A way to build a cluster on hosts. Its Dockerfile and compose file are in its folder in compose/labs/. */
export interface Shape {
  /** What runs Patroni there; it completes "run by". */
  runBy: (unit: string) => string;
  /** The services of its compose file. */
  hosts: readonly string[];
  /** Applications come in by a virtual IP, as the role `app`. */
  hasVirtualIp?: true;
}

const HOSTS = ['db1', 'db2', 'db3'];

export const SHAPES = {
  debian: { runBy: (unit) => `${unit}.service`, hosts: HOSTS },
  production: {
    runBy: (unit) => `${unit}.service, behind PgBouncer and a virtual IP`,
    hosts: HOSTS,
    hasVirtualIp: true,
  },
  containers: { runBy: () => 'Docker on each host', hosts: HOSTS },
} as const satisfies Record<string, Shape>;

export type ShapeName = keyof typeof SHAPES;

/** The images of the other shapes are built on this one's. */
export const DEFAULT_SHAPE: string = 'debian';
