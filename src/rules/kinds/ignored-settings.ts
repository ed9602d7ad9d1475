import { readDynamicConfig, SCALAR_NAMES } from '../../cluster/components/patroni/dynamic-config.js';
import { LOGGED_SETTINGS } from '../../cluster/components/logged-settings.js';
import { findFurtherPath } from '../../cluster/components/patroni/further-settings.js';
import type { Ignored } from '../../cluster/components/patroni/ignored.js';
import { malformedInDynamic, malformedInFile } from '../../deployment/programs/patroni/malformed-settings.js';
import {
  misplacedInDynamic,
  misplacedInFile,
  unknownTo,
} from '../../deployment/programs/patroni/misplaced-settings.js';
import { bootstrapConfig, valueAt } from '../../cluster/components/patroni/node-config.js';
import { isTruthy } from '../../cluster/components/patroni/values.js';
import { withPlace } from '../../deployment/describe.js';
import { byHand, type Edit, type Setting } from '../../cluster/source/edit.js';
import { requirement, type Severity } from '../../deployment/fix.js';
import { bySeverity, fileRule } from '../rule.js';
import { severityOfIgnored } from './misread-values.js';

/** The consumer of a slot that is gone misses changes. */
const SEVERITY_OF: Record<NonNullable<Ignored['harm']>, Severity> = {
  'loses-slot': 'data-loss',
  trips: 'no-failover',
  stops: 'no-failover',
};

const REWRITE = 'remove each of these, or write it where and as Patroni reads it';
const UPGRADE = 'upgrade Patroni to a release that reads the newer settings';

export const ignoredSettings = fileRule('ignored-settings', (files, subject) => {
  const { dynamic, nodes } = files;
  const { version } = subject.configuration;
  const { namedRelease } = files.deployment.patroni;
  const placed = ({ path, text, harm, since }: Ignored, node?: string) => {
    const written = node === undefined ? dynamic : nodes.find(({ name }) => name === node)?.written;
    const move = since ? undefined : findMove(path, valueAt(written, path), node === undefined);
    const setting: Setting =
      node === undefined ? { of: 'dynamic', path, isAsStored: true } : { of: 'node', node, path };
    return {
      text,
      harm,
      since,
      setting,
      move,
      severity: harm ? SEVERITY_OF[harm] : severityOfIgnored(path.join(' '), subject),
    };
  };
  const all = [
    ...[
      ...misplacedInDynamic(dynamic, namedRelease),
      ...malformedInDynamic(dynamic),
      ...unknownTo(version, dynamic, 'dynamic'),
    ].map((one) => placed(one)),
    ...nodes.flatMap(({ name, written = {} }) =>
      [
        ...misplacedInFile(written, dynamic, namedRelease),
        ...malformedInFile(written),
        ...unknownTo(version, written, 'local'),
      ].map((one) => placed(one, name)),
    ),
  ];
  const found = all.filter((one) => all.find(({ text }) => text === one.text) === one).toSorted(bySeverity);
  if (!found[0]) return undefined;
  return {
    title: 'Patroni does not apply some settings',
    severity: found[0].severity,
    text: `Patroni does not apply some settings: ${found.map(({ text, setting }) => withPlace(files, text, setting)).join('; ')}`,
    cause: found[0].setting,
    ignored: all.flatMap(({ setting, text, move }) => (move ? { setting, text, move } : [])),
    rulesOut: found.some(({ harm }) => harm === 'stops') ? 'rto' : undefined,
    fix: {
      edits: [
        ...(found.some(({ since }) => since) ? [byHand(UPGRADE)] : []),
        ...(found.some(({ since }) => !since) ? [byHand(REWRITE)] : []),
      ],
      preconditions: [requirement('You want the value, and have audited a copy of the files with it.')],
      cost: 'A value that never had an effect comes into force. A parameter of PostgreSQL may need a restart.',
    },
  };
});

/** The edit that gives the dynamic configuration a misplaced value. Only a switch or a quantity is copied: it is no secret. */
function findMove(path: readonly string[], value: unknown, isDynamic: boolean): (Edit & { of: 'dynamic' }) | undefined {
  const name = path.at(-1) ?? '';
  const isParameter = LOGGED_SETTINGS.some((one) => one.name === name && one.program === 'postgresql');
  const ofPatroni = SCALAR_NAMES.includes(name) ? [name] : findFurtherPath(name);
  const right = isParameter ? ['postgresql', 'parameters', name] : ofPatroni;
  const isQuantity = typeof value === 'number' || (typeof value === 'string' && /^\d+[a-z]{0,3}$/i.test(value));
  if (!right || (isDynamic && right.join() === path.join())) return undefined;
  return isQuantity || typeof value === 'boolean' ? { of: 'dynamic', path: right, value } : undefined;
}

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
      title: 'bootstrap.dcs differs among the nodes',
      severity: 'advice',
      text: `bootstrap.dcs of ${label} has another ${path.join('.')} than that of ${first?.label}: only the file of the node that made the cluster counts`,
      cause: { of: 'node', node: name, path: ['bootstrap', 'dcs', ...path] },
      fix: {
        edits: [byHand('copy the output of `patronictl show-config` to bootstrap.dcs of every file')],
        preconditions: [requirement('You have audited that output with --show-config.')],
        cost: 'The running cluster does not change. A new cluster gets these values.',
      },
    };
  }
  return undefined;
});
