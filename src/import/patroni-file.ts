import type { YamlSource } from '../core/yaml/source.js';
import type { Change } from '../topology/changes.js';
import { isMapping } from '../topology/pass-through-settings.js';
import type { SettingOverrides } from '../components/settings.js';
import { takeDynamic, takePostgresql, type TakenSettings } from './patroni-dynamic.js';
import { AGENT_CHECK, fateOfDcsKey, reasonFor, TOPOLOGY_FOR } from './patroni-rules.js';

/** What a stack takes from a patroni.yml. */
export interface PatroniFile {
  /** The name and the host of the member that has this file. */
  name: string | undefined;
  host: string | undefined;
  /** `bootstrap.dcs`: what the cluster began with; GET /config has what it has now. */
  dynamic: TakenSettings;
  /** Where `bootstrap.dcs` stands; undefined: the file has none. */
  dynamicAt: string | undefined;
  /** The node's own `postgresql:`, which overrides the dynamic one. */
  local: TakenSettings;
  tags: Record<string, unknown>;
  basebackupMaxRate: string | undefined;
  dcs: FoundDcs | undefined;
  changes: Change[];
}

interface FoundDcs {
  topology: string;
  /** The number of its members; undefined where the file names only one of them, or an agent. */
  members: number | undefined;
  /** What its section has that the stack has a setting for. */
  settings: SettingOverrides;
}

/** What became of a key. */
interface Fate {
  path: string[];
  why: string;
}

/** The option of pg_basebackup that the stack has a setting for. */
const MAX_RATE = 'max-rate';

/** Keys that are read by themselves. */
const READ = new Set(['bootstrap', 'postgresql', 'tags', ...Object.keys(TOPOLOGY_FOR)]);

export function readPatroniFile(source: YamlSource): PatroniFile {
  const root = isMapping(source.value) ? source.value : {};
  const at = (path: readonly string[]) => `${source.file}:${source.atKey(path).line}`;
  const section = (...path: string[]) => {
    const value = source.get(path);
    return isMapping(value) ? value : {};
  };
  const postgresql = section('postgresql');
  const changes: Change[] = Object.keys(root)
    .filter((key) => !READ.has(key))
    .map((key) => ({ at: at([key]), was: key, why: reasonFor(key) }));
  for (const key of Object.keys(section('bootstrap')).filter((name) => name !== 'dcs'))
    changes.push({ at: at(['bootstrap', key]), was: `bootstrap.${key}`, why: reasonFor('bootstrap') });
  const { basebackup, ...local } = postgresql;
  const options = optionsOf(basebackup);
  for (const { name, path } of options.filter((option) => option.name !== MAX_RATE)) {
    const was = `postgresql.basebackup.${name}`;
    changes.push({ at: at(['postgresql', 'basebackup', ...path]), was, why: reasonFor('postgresql.basebackup') });
  }
  const [dcs, fates] = dcsOf(root);
  changes.push(...fates.map(({ path, why }) => ({ at: at(path), was: path.join('.'), why })));
  return {
    name: textOf(root['name'] ?? postgresql['name']),
    host: hostOf(textOf(postgresql['connect_address'])),
    dynamic: takeDynamic(section('bootstrap', 'dcs'), (path) => at(['bootstrap', 'dcs', ...path])),
    dynamicAt: source.get(['bootstrap', 'dcs']) === undefined ? undefined : at(['bootstrap', 'dcs']),
    local: takePostgresql(local, (path) => at(['postgresql', ...path]), { isLocal: true }),
    tags: section('tags'),
    basebackupMaxRate: textOf(options.find(({ name }) => name === MAX_RATE)?.value),
    dcs,
    changes,
  };
}

function dcsOf(root: Record<string, unknown>): [FoundDcs | undefined, Fate[]] {
  const found = Object.keys(TOPOLOGY_FOR).find((key) => root[key] !== undefined && root[key] !== null);
  const known = found === undefined ? undefined : TOPOLOGY_FOR[found];
  if (found === undefined || known === undefined) return [undefined, []];
  const { topology, why = 'changed: the addresses of the containers' } = known;
  const section: Record<string, unknown> = isMapping(root[found]) ? root[found] : {};
  const hosts = section['hosts'];
  const list = Array.isArray(hosts) ? hosts : typeof hosts === 'string' ? hosts.split(',') : [];
  const checks: unknown[] = [section['checks'] ?? []].flat();
  const fates = Object.keys(section).flatMap((key): Fate[] => {
    const isTaken = key === 'checks' && checks.every((check) => check === AGENT_CHECK);
    const reason = isTaken ? undefined : fateOfDcsKey(key);
    return reason === undefined ? [] : [{ path: [found, key], why: reason }];
  });
  return [
    {
      topology,
      members: list.length === 0 ? undefined : list.length,
      settings: checks.includes(AGENT_CHECK) ? { consulChecks: AGENT_CHECK } : {},
    },
    [{ path: [found], why }, ...fates],
  ];
}

interface Option {
  name: string;
  value: unknown;
  /** Where it stands below `basebackup:`. */
  path: readonly string[];
}

/** The options of `basebackup:`, which is a map, or a list of options with and without a value. */
function optionsOf(basebackup: unknown, path: readonly string[] = []): Option[] {
  if (Array.isArray(basebackup)) return basebackup.flatMap((item, index) => optionsOf(item, [String(index)]));
  if (typeof basebackup === 'string') return [{ name: basebackup, value: undefined, path }];
  const options = Object.entries(isMapping(basebackup) ? basebackup : {});
  return options.map(([name, value]) => ({ name, value, path: [...path, name] }));
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

function hostOf(address: string | undefined): string | undefined {
  return address?.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
}
