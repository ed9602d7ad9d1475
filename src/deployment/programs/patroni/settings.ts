import { isDeepStrictEqual } from 'node:util';
import { readDynamicConfig } from '../../../cluster/components/patroni/dynamic-config.js';
import { bootstrapConfig, patched, valueAt, withValue } from '../../../cluster/components/patroni/node-config.js';
import { acceptedParameters, DEFAULT_PARAMETERS } from '../../../cluster/components/patroni/parameters.js';
import { isTruthy, parseBoolean, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import type { LocalSection, PassThroughSettings } from '../../../cluster/components/settings.js';
import { applyConfigEdits, type ConfigEdit } from './config-edits.js';
import { takeDynamic } from './dynamic.js';
import { admitsSame } from './layout/same-hba.js';
import { takeOtherKeys } from './other-keys.js';
import { noteUnreadKeys } from './releases.js';
import { takeParameters, type Twin } from './parameters.js';
import { takeMaxRate, takePostgresql } from './postgresql.js';
import { takeTags } from './tags.js';
import { Section, type Findings, type Reason } from '../../../cluster/source/section.js';
import { findArchive, type ImportedArchive } from './archive.js';
import type { WatchdogDevice } from '../../../cluster/topology/layout.js';
import { takeWatchdog, type ImportedWatchdog } from './watchdog.js';
import { leaveUntested, omit, explainParameter } from '../../../cluster/components/patroni/source/reasons.js';

/** All that the sources say about Patroni. Maps are by the name of the twin's node. */
interface PatroniSources {
  files: ReadonlyMap<string, Section>;
  /** The parameters of each node's `custom_conf`. */
  bases?: ReadonlyMap<Section | undefined, Section | undefined>;
  /** What is known of each node's watchdog device. */
  devices?: ReadonlyMap<Section | undefined, WatchdogDevice>;
  /** The dynamic configuration as it is now, of `GET /config` or `patronictl show-config`. */
  current: Section | undefined;
  configEdits?: readonly ConfigEdit[];
  /** The tags of a running cluster. */
  tags: ReadonlyMap<string, Section>;
}

/** The twin's settings of Patroni and PostgreSQL. What all given files agree on holds for every node. */
export function takeSettings(
  { files, current, configEdits = [], tags, devices, bases }: PatroniSources,
  target: Omit<Twin, 'isSynchronous'>,
  findings: Findings,
): Required<PassThroughSettings> & {
  dynamic: Section;
  maxRate: string;
  /** By node: what the layout passes on as it is. */
  otherKeys: Record<string, Mapping>;
  archive?: ImportedArchive;
  watchdog?: ImportedWatchdog;
} {
  const dynamic = applyConfigEdits(chooseDynamic([...files.values()], current, findings), configEdits, findings);
  const patroni = takeDynamic(dynamic, target);
  const section = dynamic.section('postgresql');
  const readBase = (file: Section): Section | undefined => {
    const base = bases?.get(file);
    const overruled = [section, file.section('postgresql')].flatMap((one) => one.section('parameters').keys);
    return base?.section(
      'parameters',
      without(
        base.section('parameters').values,
        overruled.map((key) => key.toLowerCase()),
      ),
    );
  };
  const archive = findArchive(
    section.values,
    [...files.values()].map((file) =>
      patched({ parameters: readBase(file)?.values }, file.section('postgresql').values),
    ),
  );
  const watchdog = takeWatchdog([...files.values()], findings, devices);
  const sections = [dynamic, ...files.values()].map((one) => one.section('postgresql'));
  const copiesAnew = sections.some(({ keys, values }) =>
    keys.some((key) => key.startsWith('remove_data_directory_') && isTruthy(values[key])),
  );
  const [ofAll, ...ofNodes] = sections.map(({ values }) => values['use_pg_rewind']);
  const rewinds = (ofNodes.length > 0 ? ofNodes : [ofAll]).every((own) => isTruthy(own ?? ofAll));
  const twin = { ...target, archive, copiesAnew, rewinds, isSynchronous: patroni['synchronous_mode'] !== false };
  section.take('use_slots');
  const { use_pg_rewind, use_slots } = readDynamicConfig(dynamic.values).postgresql;
  const { parameters, ...switches } = takePostgresql(section, 'dynamic', twin);
  const own = mapValues(files, (file): LocalSection => {
    const taken = takePostgresql(file.section('postgresql'), 'local', twin);
    const base = readBase(file);
    return {
      ...taken,
      parameters: { ...(base && takeParameters(base, 'local', twin)), ...taken.parameters },
    };
  });
  const shared = splitShared(own, isTruthy(switches.recovery_conf));
  const otherKeys = mapValues(files, (file) => takeOtherKeys(file, twin));
  noteUnreadKeys(dynamic, 'dynamic', twin.release);
  for (const file of files.values()) noteUnreadKeys(file, 'local', twin.release);
  for (const file of files.size > 0 ? files.values() : [dynamic]) {
    const owner = [file.section('postgresql'), section].find(({ values }) => values['custom_conf']);
    if (!bases?.get(file))
      owner?.note('custom_conf', {
        ...leaveUntested('settings', 'the file was not found or not understood, and may set any parameter'),
        option: '--ssh HOSTS',
      });
  }
  const postgresql: PassThroughSettings['postgresql'] = {
    max_connections: Number(DEFAULT_PARAMETERS['max_connections']),
    ...parameters,
    ...shared.parameters,
  };
  if (
    parseBoolean(postgresql['wal_log_hints']) === false &&
    ![...files.values()].some(({ values }) => isTruthy(valueAt(values, ['bootstrap', 'initdb'])))
  )
    findings.assume('data checksums', 'on; with neither them nor wal_log_hints, your cluster cannot run pg_rewind', {
      kind: 'assumed',
      affects: 'rejoin',
      name: 'data-checksums',
    });
  const allTags = new Map([...Object.entries(mapValues(files, (file) => file.section('tags'))), ...tags]);
  return {
    patroni: filled({ ...patroni, postgresql: filled({ use_pg_rewind, use_slots, ...switches, ...shared.switches }) }),
    postgresql,
    tags: filled(mapValues(allTags, (ofNode) => takeTags(ofNode, twin))),
    local: filled(shared.local),
    ...(watchdog && { watchdog }),
    ...(archive && { archive }),
    dynamic,
    otherKeys,
    maxRate: takeMaxRate(sections, twin),
  };
}

/** Patroni reads `bootstrap.dcs` only on the node that makes the cluster, and only then. */
function chooseDynamic(files: readonly Section[], current: Section | undefined, findings: Findings): Section {
  const initial = files
    .map((file) => file.section('bootstrap').section('dcs', bootstrapConfig(file.values)))
    .filter(({ keys }) => keys.length > 0);
  const chosen = current ?? initial[0];
  if (!chosen) {
    findings.assume('dynamic configuration', "Patroni's defaults", { kind: 'default', option: '--show-config FILE' });
    return new Section({}, () => ({ at: 'not known', exact: 'not known' }), findings);
  }
  if (!current)
    findings.assume('later edits of bootstrap.dcs', 'none', { kind: 'default', option: '--show-config FILE' });
  const { at } = chosen.place();
  for (const other of initial.filter(({ values }) => !isDeepStrictEqual(values, chosen.values))) {
    const keys = listDifferingKeys(readEffective(other), readEffective(chosen));
    const why = `it differs from ${at}, which the twin has${keys.length > 0 ? `, in ${keys.join(', ')}` : ''}`;
    const disputed: Reason =
      keys.length === 0
        ? omit('equivalent', why)
        : { why: `left out: ${why}`, kind: 'assumed', name: 'bootstrap.dcs', option: '--show-config FILE' };
    const reason = current ? omit('equivalent', `${at} has what is in force`) : disputed;
    findings.changes.push({ at: other.place().at, was: 'bootstrap.dcs', ...reason });
  }
  return chosen;
}

/** Returns the paths at which two configurations differ: `postgresql.use_pg_rewind`. */
function listDifferingKeys(one: unknown, other: unknown, path: readonly string[] = []): string[] {
  if (isDeepStrictEqual(one, other) || (path.at(-1)?.startsWith('pg_hba') && admitsSame(one, other))) return [];
  const [ours, theirs] = [sectionOf(one), sectionOf(other)];
  const keys = Object.keys({ ...ours, ...theirs });
  if (keys.length === 0) return [path.join('.')];
  return keys.flatMap((key) => listDifferingKeys(ours[key], theirs[key], [...path, key]));
}

/** Returns a dynamic configuration with its defaults, and without the parameters that cannot change a result. */
function readEffective({ values }: Section): unknown {
  const path = ['postgresql', 'parameters'];
  const parameters = Object.entries(acceptedParameters(valueAt(values, path), 'dynamic')).filter(
    ([name]) => !['sizing', 'monitoring', 'equivalent'].includes(explainParameter(name)?.kind ?? ''),
  );
  return withValue(patched(values, readDynamicConfig(values)), path, Object.fromEntries(parameters));
}

/** An apply delay stays with its node even if it is the only one given: a cluster seldom delays all replicas. */
function splitShared(own: Record<string, LocalSection>, hasDynamicDelay: boolean) {
  const all = Object.values(own);
  const parameters = common(all.map((one) => one.parameters ?? {}));
  const switches = without(common(all), ['parameters', 'recovery_conf']);
  const local = mapValues(Object.entries(own), (one): LocalSection => ({
    ...filled({
      ...without(one, Object.keys(switches)),
      parameters: without(one.parameters ?? {}, Object.keys(parameters)),
    }),
    // Even an empty one replaces that of the dynamic configuration.
    ...(hasDynamicDelay && one.recovery_conf ? { recovery_conf: one.recovery_conf } : {}),
  }));
  return { parameters, switches, local };
}

function common<T>([first = {}, ...others]: readonly Record<string, T>[]): Record<string, T> {
  return Object.fromEntries(
    Object.entries(first).filter(([key, value]) => others.every((other) => isDeepStrictEqual(other[key], value))),
  );
}

function without<T>(values: Record<string, T>, keys: readonly string[]): Record<string, T> {
  return Object.fromEntries(Object.entries(values).filter(([key]) => !keys.includes(key)));
}

function mapValues<From, To>(entries: Iterable<[string, From]>, convert: (value: From) => To): Record<string, To> {
  return Object.fromEntries([...entries].map(([key, value]) => [key, convert(value)]));
}

/** Drops the empty maps and lists among the values. */
export function filled<T extends Mapping>(parts: T): T {
  return Object.fromEntries(
    Object.entries(parts).filter(([, part]) => typeof part !== 'object' || isTruthy(part)),
  ) as T;
}
