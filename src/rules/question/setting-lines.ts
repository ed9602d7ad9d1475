import type { ProgramSetting } from '../../cluster/components/bound.js';
import { LOGGED_SETTINGS, type LoggedSetting } from '../../cluster/components/logged-settings.js';
import { patroniSettingOf } from '../../cluster/components/patroni/dynamic-settings.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { settingNamed } from '../../cluster/components/settings-table.js';
import { findReplacedValue } from '../../cluster/topology/changes.js';
import type { Setting } from '../../cluster/source/edit.js';
import type { Input } from '../../deployment/input/input.js';
import { listLines } from '../../deployment/input/list-lines.js';
import { placeOf } from '../../deployment/input/places.js';
import { locateParameter } from '../../deployment/programs/pgbouncer/follow.js';
import { nameSettingKey } from '../../scenario/file/files-say.js';
import type { Question } from './question.js';

/** The settings of timers that no log line is about. */
const UNLOGGED: readonly LoggedSetting[] = [
  { name: 'primary_race_backoff', program: 'patroni' },
  { name: 'synchronous_mode_strict', program: 'patroni' },
  { name: 'wal_retrieve_retry_interval', program: 'postgresql' },
  { name: 'wal_receiver_status_interval', program: 'postgresql' },
];
const HAPROXY_TIMERS = ['inter', 'fastinter', 'downinter', 'rise', 'fall', 'timeout check'] as const;
const KEEPALIVED_TIMERS = ['interval', 'rise', 'advert_int', 'preempt_delay'];

/** For each timer, and each limit that a log line can be about, the lines of the user's files that give it its value. */
export function listSettingLines(question: Question): Record<string, string[]> {
  const all = [
    ...[...LOGGED_SETTINGS, ...UNLOGGED].map((one): [string, string[]] => [
      one.name,
      listOwnLines(question.input, one),
    ]),
    ...locateTimers(question).map(([timer, places]): [string, string[]] => [
      nameSettingKey(timer),
      [...new Set(places.flatMap((place) => listLines(question.input, place)))],
    ]),
  ];
  return Object.fromEntries(all.filter(([, lines]) => lines.length > 0));
}

/** The timers of the programs around Patroni. One that keeps its default has the line where it would be set. */
function locateTimers({ input, standard, scenario }: Question): [ProgramSetting, Setting[]][] {
  if (!input.imported) return [];
  const { deployment } = input.imported;
  const { proxy, address } = standard.configuration;
  // `--set` takes haproxy_inter, haproxy-inter and haproxyInter alike.
  const overruled: (string | undefined)[] = (scenario.userOptions?.set ?? []).map((pair) =>
    pair.replaceAll(/[-_]|=.*/g, '').toLowerCase(),
  );
  const ofHaproxy = (proxy ? HAPROXY_TIMERS : []).flatMap((name): [ProgramSetting, Setting[]][] => {
    const place: Setting = { of: 'proxy', port: 'write', option: name };
    return overruled.includes(settingNamed('haproxy', name)?.toLowerCase())
      ? []
      : [[{ program: 'HAProxy', name }, [place]]];
  });
  const ofAddress = [address?.cause ?? [], address?.otherCauses ?? []].flat();
  const ofElection = deployment.etcd.instances
    .filter(({ config }) => config.isWhole)
    .map(({ config }) => config.placeOf('election-timeout'));
  return [
    ...ofHaproxy,
    ...KEEPALIVED_TIMERS.map((name): [ProgramSetting, Setting[]] => [{ program: 'keepalived', name }, ofAddress]),
    [{ program: 'PgBouncer', name: 'server_login_retry' }, locateParameter({ deployment }, 'server_login_retry')],
    [{ program: 'etcd', name: 'election-timeout' }, ofElection],
  ];
}

function listOwnLines(input: Input, { name, program }: LoggedSetting): string[] {
  if (!input.imported) return [];
  const { stack, imported } = input;
  const path = program === 'patroni' ? [name] : ['postgresql', 'parameters', name];
  const row = patroniSettingOf(name);
  const chosen =
    program === 'patroni' ? ((row && stack.settings[row]) ?? stack.patroni?.[name]) : stack.postgresql?.[name];
  // An option such as --set overrules the files, and so does a DCS that has another value.
  const isReplaced = chosen !== undefined && findReplacedValue(stack.changes, name)?.runsAs === chosen;
  const isInForce = (value: unknown): boolean =>
    value !== undefined && (chosen === undefined || isReplaced || scalarText(chosen) === scalarText(value));
  const { patroni, nodes } = imported.deployment;
  const dynamic: Setting[] = isInForce(valueAt(patroni.dynamic?.values, path)) ? [{ of: 'dynamic', path }] : [];
  const below = ['bootstrap', 'dcs', ...path];
  const initial = [...(patroni.bootstrapConfigs ? nodes.files : [])]
    .filter(([, { values }]) => isInForce(valueAt(values, below)))
    .map(([node]): Setting => ({ of: 'node', node, path: below }));
  return [...new Set([...dynamic, ...initial].flatMap((setting) => placeOf(input, setting) ?? []))];
}
