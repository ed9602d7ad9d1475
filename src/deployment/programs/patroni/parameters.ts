import { parameterNames } from '../../../cluster/components/patroni/parameter-names.js';
import { acceptedParameters, RECOVERY_PARAMETER, type Level } from '../../../cluster/components/patroni/parameters.js';
import { parseBoolean, scalarText } from '../../../cluster/components/patroni/values.js';
import type { PassThroughSettings } from '../../../cluster/components/settings.js';
import type { Reason, Section } from '../../../cluster/source/section.js';
import { NEWEST_TESTED } from '../../../cluster/components/patroni/versions.js';
import { isMisspelledParameter } from './misplaced-settings.js';
import { isPortable } from './other-keys.js';
import type { Releases } from './releases.js';
import { BY_PGBACKREST, type ImportedArchive } from './archive.js';
import {
  omit,
  leaveUntested,
  OFF,
  SET_BY_PATRONI,
  ARCHIVE,
  explainParameter,
} from '../../../cluster/components/patroni/source/reasons.js';

type Parameters = PassThroughSettings['postgresql'];

/** What decides whether the twin can take a setting. */
export interface Twin {
  /** The Patroni whose reading of the settings the twin gets. An option may then choose another. */
  patroni: string;
  release: Releases<string>;
  /** The major versions of PostgreSQL. */
  major: Releases<number>;
  /** The user's passwords, which a YAML anchor can repeat under any key. */
  secrets?: readonly string[];
  isSynchronous: boolean;
  /** Patroni may copy a node anew by itself after a failover. */
  copiesAnew?: boolean;
  /** Every node tries pg_rewind before that. */
  rewinds?: boolean;
  archive?: ImportedArchive | undefined;
  /** The custom tags that a health check asks for. */
  askedLabels?: readonly string[];
  /** The node for the name of a member or of its slot; null where no source names it. */
  nodeOf: (name: string, as?: 'slot' | 'standby') => string | null;
}

/** The usual size of a WAL segment. */
const SEGMENT_MB = 16;

/** The parameters of a section `parameters` that the twin runs with: all, unless there is a reason against one. */
export function takeParameters(section: Section, level: Level, twin: Twin): Parameters {
  const accepted = acceptedParameters(section.values, level);
  const known = new Set([...parameterNames(twin.major.runs), 'wal_keep_segments']);
  const taken: Parameters = {};
  for (const key of section.keys.filter((one) => section.values[one] !== null)) {
    const name = key.toLowerCase();
    if (RECOVERY_PARAMETER.test(name)) continue;
    const value = accepted[name];
    const against = explainParameter(name);
    if (against === ARCHIVE && twin.archive && !isOff(name, value)) {
      if (name !== 'archive_mode') section.note(key, BY_PGBACKREST);
      else if (/^always$/i.test(scalarText(section.take(key)))) taken[name] = 'always';
    } else if (against) section.note(key, isOff(name, value) ? OFF : against);
    else if (!known.has(name)) Object.assign(taken, takeOtherParameter(section, key, twin));
    else if (value === undefined && level === 'local')
      section.noteValue(key, 'left out: Patroni takes it only from the dynamic configuration', { kind: 'ignored' });
    else if (!section.require(key)) continue;
    else if (scalarText(value) === '' && value !== '')
      section.noteValue(key, 'left out: Patroni refuses this value, and uses the default', { kind: 'ignored' });
    else if (name === 'wal_keep_segments' && 'wal_keep_size' in accepted)
      section.note(key, omit('equivalent', 'wal_keep_size wins'));
    else {
      const { parameters, reason } = translate(name, value, twin);
      if (parameters) section.take(key);
      if (reason) section.note(key, reason);
      Object.assign(taken, parameters);
    }
  }
  return taken;
}

/**
 * Takes a parameter that our table lacks for the twin's PostgreSQL. Patroni asks the real one for its parameters, and
 * drops any other with a warning (postgresql/validator.py).
 */
function takeOtherParameter(section: Section, key: string, twin: Twin): Parameters {
  const [name, value] = [key.toLowerCase(), section.values[key]];
  const { runs, running, named } = twin.major;
  const newest = Number(NEWEST_TESTED.postgresql);
  const isListed = parameterNames().includes(name);
  const isKept = (!isListed || runs > newest) && scalarText(value) !== '' && isPortable(name, value, twin);
  const mayHaveIt = (major: number): boolean =>
    isListed ? parameterNames(Math.min(major, newest)).includes(name) : major > newest;
  const lacks = `${isKept ? 'kept, but' : 'left out:'} PostgreSQL ${runs} has no such parameter`;
  if (runs > newest && !isListed) {
    if (!isKept) section.note(key, leaveUntested('cluster', 'it may be an address, a path, a secret or a command'));
  } else if (running !== undefined && running > runs && mayHaveIt(running))
    section.note(key, { why: `${lacks}, and your PostgreSQL ${running} may`, kind: 'changed' });
  else if (named === undefined && (isListed ? mayHaveIt(newest) : !isMisspelledParameter(name)))
    section.note(key, {
      why: `assumed: your PostgreSQL does not have it, like the twin's ${runs}`,
      kind: 'assumed',
      option: '--running postgresql=VERSION',
    });
  else section.note(key, { why: lacks, kind: 'equivalent', routine: false });
  return isKept ? (translate(name, section.take(key), twin).parameters ?? {}) : {};
}

function isOff(name: string, value: unknown): boolean {
  return value === '' || (/^(ssl|archive_mode|huge_pages)$|_read_only$/.test(name) && parseBoolean(value) === false);
}

interface Translated {
  parameters?: Parameters;
  reason?: Reason;
}

function translate(name: string, value: unknown, twin: Twin): Translated {
  const text = scalarText(value);
  const renamed = (to: string, now: string): Translated => ({
    parameters: { [to]: now },
    reason: { why: `changed: later versions of PostgreSQL have it as ${to}: ${now}`, kind: 'equivalent' },
  });
  if (text === '') return { reason: OFF };
  if (name === 'wal_keep_segments') return renamed('wal_keep_size', `${Number(value) * SEGMENT_MB}MB`);
  if (name === 'wal_level' && text.toLowerCase() === 'hot_standby') return renamed(name, 'replica');
  if (name === 'synchronous_standby_names' && twin.isSynchronous) return { reason: SET_BY_PATRONI };
  if (name === 'synchronous_standby_names' || name === 'synchronized_standby_slots') return withNodes(name, text, twin);
  if (typeof value === 'boolean') return { parameters: { [name]: value ? 'on' : 'off' } };
  return { parameters: { [name]: typeof value === 'number' ? value : text } };
}

/** A list of standbys such as `ANY 1 (db2, "db-3")`, with the names of the twin's nodes. */
function withNodes(name: string, text: string, { nodeOf }: Twin): Translated {
  const [, method, list = text] = /^((?:any|first)?\s*\d+\s*)\((.*)\)$/i.exec(text.trim()) ?? [];
  const standbys = list.split(',').map((standby) => standby.trim());
  const as = name === 'synchronous_standby_names' ? 'standby' : 'slot';
  // PostgreSQL's syncrep_scanner.l
  if (as === 'standby' && !standbys.every((one) => /^("[^"]*"|\*|\d+|[\p{L}_][\p{L}\d_$]*)$/u.test(one)))
    return {
      reason: leaveUntested(
        'cluster',
        'PostgreSQL does not start with this list; a name with - or . needs double quotes',
      ),
    };
  const nodes = standbys.map((one) => one.replaceAll('"', '')).map((one) => (one === '*' ? one : nodeOf(one, as)));
  if (nodes.includes(null))
    return {
      reason: leaveUntested(
        as === 'slot' ? 'rejoin' : 'cluster',
        'your cluster waits for a synchronous standby that no source names, and the twin does not',
      ),
    };
  return { parameters: { [name]: method === undefined ? nodes.join(',') : `${method}(${nodes.join(',')})` } };
}
