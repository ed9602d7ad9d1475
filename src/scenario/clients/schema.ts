import { z } from 'zod';
import { duration } from '../../core/duration.js';
import { didYouMean } from '../../core/nearest.js';
import { DRIVER_NAMES, DRIVERS, type ClientSettings, type DriverName } from './drivers.js';
import { checkServiceKeys, serviceSchema, type ServiceKeys } from './service/schema.js';

const POOLED = DRIVER_NAMES.filter((driver) => DRIVERS[driver].recommended);
const PRESETS = POOLED.flatMap((driver) => [
  { name: `${driver}-defaults`, driver, recommended: false },
  { name: `${driver}-recommended`, driver, recommended: true },
]);
/** The words for built-in clients. A driver's name stands for both of its presets. */
export const CLIENT_WORDS: readonly string[] = ['all', ...DRIVER_NAMES, ...PRESETS.map(({ name }) => name)];

/** With one of these, a driver would write somewhere else than the run reads. */
const ADDRESS =
  /^(dataSource\.)?(pg)?(host|hostaddr|port|dbname|database|service|conninfo|jdbcUrl|user(name)?|password)$/i;
/** The name of a service that has no other. */
export const APP = 'app';
export const DEFAULT_WAIT_MS = 60_000;

const wordSchema = z.enum(CLIENT_WORDS);
const valueSchema = z.union([z.string(), z.number(), z.boolean()], {
  error: 'expected a string, a number, true or false',
});

export const clientNameSchema = z
  .string()
  .regex(/^(?!all$)[A-Za-z0-9][\w.-]{0,39}$/, 'expected a word other than all, of up to 40 of A-Z, a-z, 0-9 and ._-');

const entrySchema = z
  .strictObject({
    name: clientNameSchema
      .optional()
      .describe("Its name in reports and in `expect.clients`; by default the driver's, the image's, or app."),
    driver: z.enum(DRIVER_NAMES).optional(),
    recommended: z.boolean().optional().describe('Start from the recommended settings instead of the defaults.'),
    image: z
      .string()
      .regex(/^[A-Za-z0-9][\w.:/@-]*$/, 'expected the name of an image: my-app:test')
      .optional()
      .describe(
        'An image on the engine: a service with a url, or one that speaks the protocol of docs/reference/drivers.md.',
      ),
    command: z
      .union([z.string().min(1), z.array(z.string()).min(1)], { error: 'expected a shell script or a list of words' })
      .optional()
      .describe(
        "Starts a service on this machine, or replaces an image's entrypoint and command. A text is run by sh.",
      ),
    settings: z.record(z.string(), valueSchema).optional().describe('Of the driver and its pool, by their own names.'),
    route: z.string().optional().describe('A route of the topology; by default that of the load.'),
    wait: duration(
      'How long it may take to recover once the cluster has, and how late its rows may arrive; 60s by default.',
    ).optional(),
    ...serviceSchema.shape,
  })
  .superRefine((entry, context) => {
    const { driver, image, url, command, recommended, settings = {} } = entry;
    const complain = (path: string[], message: string) => context.addIssue({ code: 'custom', path, message });
    checkServiceKeys(entry, complain);
    if (url === undefined && !driver === !image)
      complain([], 'expected exactly one of the keys driver and image, or a url');
    if (recommended && !(driver && DRIVERS[driver].recommended))
      complain(['recommended'], `expected recommended only with ${POOLED.join(', ')}`);
    if (!driver) return;
    if (command) complain(['command'], 'expected a command only with an image');
    const known = DRIVERS[driver].knownSettings;
    for (const name of Object.keys(settings)) {
      if (ADDRESS.test(name)) complain(['settings', name], `expected no ${name}, which the route decides`);
      else if (known && !known.includes(name))
        complain(['settings', name], `expected a setting of ${driver} instead of ${name}${didYouMean(name, known)}`);
    }
  });

type Entry = z.infer<typeof entrySchema>;

const listSchema = z.array(z.union([wordSchema, entrySchema])).superRefine((list, context) => {
  const seen = new Set<string>();
  for (const { name, place } of clientsOf(list)) {
    const message = `expected only one client with the name ${name}`;
    if (seen.has(name)) context.addIssue({ code: 'custom', path: [place], message });
    seen.add(name);
  }
});

export const clientsSchema = z
  .union([wordSchema, listSchema], { error: 'expected all, a driver or a list of clients: [psycopg, pgjdbc]' })
  .describe('Real drivers, your images or your HTTP services, which go through the same faults: all, or a list.');

export type WrittenClients = string | (string | Entry)[];

/** One client of a run. It is a service if it has a url, and else has either a driver or an image. */
export interface Client extends ServiceKeys, Pick<Entry, 'driver' | 'image' | 'command' | 'route'> {
  name: string;
  settings: ClientSettings;
  waitMs: number;
  /** The index of its entry in the list as written. */
  place: number;
}

/** The clients that `clients:` stands for, with their names and all their settings. */
export function clientsOf(written: WrittenClients = []): Client[] {
  return [written].flat().flatMap((one, place) =>
    (typeof one === 'string' ? entriesOf(one) : [one]).map(({ name, recommended, settings, wait, ...entry }) => ({
      ...entry,
      name: name ?? entry.driver ?? entry.image?.replace(/^.*\//, '').replace(/[:@].*/, '') ?? APP,
      settings: {
        ...(recommended && entry.driver ? DRIVERS[entry.driver].recommended : {}),
        ...(entry.driver ? unquoted(settings) : settings),
      },
      waitMs: wait?.ms ?? DEFAULT_WAIT_MS,
      place,
    })),
  );
}

function entriesOf(word: string): Entry[] {
  const presets = PRESETS.filter(({ name, driver }) => ['all', name, driver].includes(word));
  return presets.length > 0 ? presets : [{ driver: word as DriverName }];
}

/** Drivers would take "false" for true, and fail on "5" only when they first compute with it. */
function unquoted(settings: ClientSettings = {}): ClientSettings {
  const typed = Object.entries(settings).map(([name, value]) => {
    const isQuoted = typeof value === 'string' && /^(true|false|(0|[1-9]\d*)(\.\d+)?)$/.test(value);
    return [name, isQuoted && !/name$/i.test(name) ? (JSON.parse(value) as number | boolean) : value] as const;
  });
  return Object.fromEntries(typed);
}
