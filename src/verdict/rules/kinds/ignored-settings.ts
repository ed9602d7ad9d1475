import { readDynamicConfig, SCALAR_NAMES, textsTakenAsOn } from '../../../cluster/components/patroni/dynamic-config.js';
import { bootstrapConfig, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { acceptedParameters, DEFAULT_PARAMETERS } from '../../../cluster/components/patroni/parameters.js';
import { TAG_NAMES, tagMeant, UNPARSED_TAGS } from '../../../cluster/components/patroni/tags.js';
import {
  isTruthy,
  parseBoolean,
  scalarText,
  sectionOf,
  type Mapping,
} from '../../../cluster/components/patroni/values.js';
import { withNewNames } from '../../../cluster/components/patroni/versions.js';
import { didYouMean } from '../../../core/nearest.js';
import { withPlace } from '../describe.js';
import { byHand, type Setting } from '../edit.js';
import { fileRule } from '../files.js';
import { severityOfIgnored } from './misread-values.js';

type Ignored = [path: string[], text: string];

const PARAMETERS = ['postgresql', 'parameters'];
const ONLY_DYNAMIC = 'counts only in the dynamic configuration';

function isSame(one: unknown, other: unknown): boolean {
  const plain = (value: unknown): string => scalarText(parseBoolean(value) ?? value).replace('hot_standby', 'replica');
  return plain(one) === plain(other);
}

/** The keys below a path for which `why` has a reason. */
function below(config: Mapping, path: string[], why: (key: string, value: unknown) => string | false): Ignored[] {
  return Object.entries(sectionOf(valueAt(config, path))).flatMap(([key, value]): Ignored[] => {
    const reason = value !== null && why(key, value);
    return reason ? [[[...path, key], `${[...path, key].join('.')} ${reason}`]] : [];
  });
}

/** A misplaced key does no harm where it says what is in force anyway. */
function misplacedScalars(config: Mapping, paths: string[][], dynamic: Mapping): Ignored[] {
  const inForce = readDynamicConfig(dynamic);
  return paths.flatMap((path) =>
    below(config, path, (key, value) => {
      const [name = key] = Object.keys(withNewNames({ [key]: value }));
      return SCALAR_NAMES.includes(name) && !isSame(value, inForce[name]) && `${ONLY_DYNAMIC}, at its top`;
    }),
  );
}

function refusedParameters(config: Mapping, level: 'local' | 'dynamic', dynamic: Mapping): Ignored[] {
  const accepted = acceptedParameters(valueAt(dynamic, PARAMETERS), 'dynamic');
  const inForce: Mapping = { ...DEFAULT_PARAMETERS, wal_keep_size: '128MB', wal_keep_segments: 8, ...accepted };
  return below(config, PARAMETERS, (key, value) => {
    if (!(key in inForce) || isSame(value, inForce[key]) || key in acceptedParameters({ [key]: value }, level))
      return false;
    return level === 'local' ? ONLY_DYNAMIC : 'has a value that Patroni refuses';
  });
}

function inFile(file: Mapping, dynamic: Mapping): Ignored[] {
  const slots = readDynamicConfig(dynamic).postgresql.use_slots;
  return [
    ...misplacedScalars(file, [[], ['bootstrap'], ['dcs'], ['postgresql'], PARAMETERS], dynamic),
    ...refusedParameters(file, 'local', dynamic),
    ...below(file, ['postgresql'], (key, value) => key === 'use_slots' && !isSame(value, slots) && ONLY_DYNAMIC),
    ...below(file, ['bootstrap'], (key) => key === 'postgresql' && 'counts only below bootstrap.dcs'),
    ...['bootstrap', 'postgresql'].flatMap((section) => below(file, [section], onlyAtTop)),
    ...below(file, [], (key, value) => TAG_NAMES.includes(key) && isTruthy(value) && 'counts only below tags'),
    ...below(file, [], (key) => onlyBelowPostgresql(key)),
    ...below(
      file,
      ['tags'],
      (key, value) => isTruthy(value) && tagMeant(key) !== undefined && `is not the tag ${tagMeant(key)}`,
    ),
    ...textsTakenAsOn(file, 'tags', UNPARSED_TAGS).map(({ path, message }): Ignored => [path, message]),
  ];
}

function onlyAtTop(key: string, value: unknown): string | false {
  const saysSomething = Object.values(sectionOf(value)).some(isTruthy);
  return /^(tags|watchdog)$/.test(key) && saysSomething && "counts only at the top of a node's file";
}

function onlyBelowPostgresql(key: string): string | false {
  return /^(use_pg_rewind|use_slots|parameters|pg_hba)$/.test(key) && 'counts only below postgresql';
}

function inDynamic(dynamic: Mapping): Ignored[] {
  const {
    synchronous_mode: mode,
    synchronous_mode_strict: isStrict,
    standby_cluster: standby,
  } = readDynamicConfig(dynamic);
  return [
    ...misplacedScalars(dynamic, [['postgresql'], PARAMETERS], dynamic),
    ...refusedParameters(dynamic, 'dynamic', dynamic),
    ...below(dynamic, [], (key, value) => {
      if (key === 'synchronous_mode_strict') return isStrict && !mode && !standby && 'needs synchronous_mode';
      const isKnown = SCALAR_NAMES.includes(key) || /^master_|slots$|^(postgresql|standby_cluster)$/.test(key);
      const guess = isKnown ? '' : didYouMean(key, SCALAR_NAMES);
      return onlyAtTop(key, value) || onlyBelowPostgresql(key) || (guess !== '' && `is no setting${guess}`);
    }),
  ];
}

/** Source: patroni/config.py, _build_effective_configuration and _safe_copy_dynamic_configuration. */
export const ignoredSettings = fileRule('ignored-settings', (files, subject) => {
  const { dynamic, nodes } = files;
  const found = new Map<string, Setting>(inDynamic(dynamic).map(([path, text]) => [text, { of: 'dynamic', path }]));
  for (const { name, written = {} } of nodes)
    for (const [path, text] of inFile(written, dynamic))
      if (!found.has(text)) found.set(text, { of: 'node', node: name, path });
  const [cause] = found.values();
  if (!cause) return undefined;
  return {
    severity: severityOfIgnored([...found.keys()].join(' '), subject),
    text: `Patroni does not run all that is written: ${[...found].map(([text, setting]) => withPlace(files, text, setting)).join('; ')}`,
    cause,
    fix: {
      edits: [byHand('remove each of these, or write it where and as Patroni reads it')],
      preconditions: ['You want the value, and have audited a copy of the files with it.'],
      cost: 'A value that never had an effect comes into force. A parameter of PostgreSQL may need a restart.',
    },
  };
});

export const bootstrapDiffers = fileRule('bootstrap-differs', ({ nodes }) => {
  const [first, ...others] = nodes.flatMap((node) => {
    const written = bootstrapConfig(node.written ?? {});
    return isTruthy(written) ? [{ ...node, config: readDynamicConfig(written) }] : [];
  });
  const paths = [...SCALAR_NAMES.map((name) => [name]), ['postgresql', 'use_pg_rewind'], ['postgresql', 'use_slots']];
  for (const { name, label, config } of others) {
    const path = paths.find((one) => valueAt(config, one) !== valueAt(first?.config, one));
    if (!path) continue;
    return {
      severity: 'advice',
      text: `bootstrap.dcs of ${label} has another ${path.join('.')} than that of ${first?.label}: only the file of the node that made the cluster counts`,
      cause: { of: 'node', node: name, path: ['bootstrap', 'dcs', ...path] },
      fix: {
        edits: [byHand('copy the output of `patronictl show-config` to bootstrap.dcs of every file')],
        preconditions: ['You have audited that output with --show-config.'],
        cost: 'The running cluster does not change. One that you make anew gets these values.',
      },
    };
  }
  return undefined;
});
