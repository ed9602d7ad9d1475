import { z } from 'zod';
import { programTitle } from '../components/process-models.js';

/** The cluster as it was understood: each host with the programs that die with it, and the routes of the applications. */

const isGuess = z.literal(true).optional().describe('No file and no answer says so.');

const hostSchema = z.strictObject({
  name: z.string(),
  isGuess,
  address: z.strictObject({ value: z.string(), isGuess }).optional().describe('Only where the files leave it open.'),
  site: z.string().optional().describe('Absent where the cluster has no sites, or nothing tells that of this host.'),
  programs: z.array(
    z.strictObject({
      program: z.string(),
      id: z.string().describe("The test cluster's name for its host: patroni1, dcs1 or proxy1."),
      member: z.string().optional().describe("Of Patroni: its name, where that is not the host's."),
      isGuess,
    }),
  ),
});

const routeSchema = z.strictObject({
  hops: z.array(z.strictObject({ program: z.string(), port: z.int().optional() })),
  to: z.enum(['leader', 'replicas', 'any node']),
  isGuess,
});

export const clusterTableSchema = z.strictObject({
  hosts: z.array(hostSchema),
  aliases: z
    .array(z.strictObject({ host: z.string(), value: z.string(), isGuess }))
    .optional()
    .describe('Further addresses of a host or of the virtual IP, which no file gives it.'),
  writes: routeSchema,
  reads: routeSchema,
  assumedHaproxy: z
    .string()
    .optional()
    .describe("HAProxy's release is taken to be one that freezes no connections. This says how to test another."),
  filteredHaproxy: z
    .string()
    .optional()
    .describe('Your release of HAProxy, of which it is not known whether it freezes, and what runs in its place.'),
});

export type ClusterTable = z.infer<typeof clusterTableSchema>;
export type TableHost = z.infer<typeof hostSchema>;
export type TableRoute = z.infer<typeof routeSchema>;
export type RouteHop = TableRoute['hops'][number];

const ASSUMED_HAPROXY: [string, string] = [
  'release',
  'HAProxy 3.2?; 2.8 to 3.1 can freeze new connections in a failover',
];

/** Returns a label and a text for each host and route. A guess ends in `?`. */
export function listTableRows({
  hosts,
  aliases = [],
  writes,
  reads,
  assumedHaproxy,
  filteredHaproxy,
}: ClusterTable): [string, string][] {
  const mark = (text: string, guessed: boolean | undefined): string => (guessed ? `${text}?` : text);
  const hasSites = hosts.some(({ site }) => site !== undefined);
  const formatHost = ({ address, site, programs }: TableHost): string =>
    programs
      .map((one) => mark(programTitle(one.program) + (one.member === undefined ? '' : ` (${one.member})`), one.isGuess))
      .join(', ') +
    (address ? `; own address ${mark(address.value, address.isGuess)}` : '') +
    (hasSites ? `; ${site === undefined ? 'in no site?' : `site ${site}`}` : '');
  const formatRoute = ({ hops, to, ...route }: TableRoute): string => {
    const steps = hops.map(({ program, port }) => programTitle(program) + (port === undefined ? '' : ` :${port}`));
    const [first = 'a list of all nodes', ...others] = steps;
    return [mark(first, route.isGuess), ...others, to].join(' → ');
  };
  return [
    ...hosts.map((host): [string, string] => [mark(host.name, host.isGuess), formatHost(host)]),
    ...[...Map.groupBy(aliases, ({ host }) => host)].map(([host, all], index): [string, string] => [
      index === 0 ? 'addresses' : '',
      `${host} is at ${all.map(({ value, isGuess: guessed }) => mark(value, guessed)).join(', ')}`,
    ]),
    ['writes', formatRoute(writes)],
    ['reads', formatRoute(reads)],
    ...(assumedHaproxy === undefined ? [] : [ASSUMED_HAPROXY]),
    ...(filteredHaproxy === undefined ? [] : [['release', filteredHaproxy] as [string, string]]),
  ];
}
