import {
  misreadValues,
  readDynamicConfig,
  SCALAR_NAMES,
  type DynamicConfig,
} from '../../../cluster/components/patroni/dynamic-config.js';
import { DYNAMIC_NAMES } from '../../../cluster/components/patroni/dynamic-settings.js';
import { SLOT_KEYS } from '../../../cluster/components/patroni/ignored.js';
import { inIgnoreSlots, SLOT_NAME } from './malformed-settings.js';
import { misplacedInDynamic } from './misplaced-settings.js';
import { timesInForce } from '../../../cluster/components/patroni/times-in-force.js';
import {
  isTruthy,
  pythonInteger,
  scalarText,
  sectionOf,
  type Mapping,
} from '../../../cluster/components/patroni/values.js';
import { isSince, withNewNames } from '../../../cluster/components/patroni/versions.js';
import { takeOtherKey } from './other-keys.js';
import type { Twin } from './parameters.js';
import { MALFORMED, type Reason, type Section } from '../../../cluster/source/section.js';
import { omit, leaveUntested, OFF, IGNORED } from '../../../cluster/components/patroni/source/reasons.js';

const CHANGED = { kind: 'changed', affects: 'promotion' } as const;
const TIMES = ['ttl', 'loop_wait', 'retry_timeout'] as const;
/** The least values that a stack takes. */
const LEAST = {
  maximum_lag_on_failover: 0,
  maximum_lag_on_syncnode: -1,
  primary_start_timeout: 0,
  synchronous_node_count: 1,
};

/**
 * The twin's dynamic configuration, without `postgresql`. Every setting that a profile or the stack's template has is
 * written out, so that Patroni's default holds where the user's is unset.
 */
export function takeDynamic(section: Section, twin: Omit<Twin, 'isSynchronous'>): Record<string, unknown> {
  const config = readDynamicConfig(section.values);
  const unreadable = new Set(misreadValues(section.values).map(({ path }) => path.join('.')));
  const taken = Object.fromEntries([...DYNAMIC_NAMES, 'check_timeline'].map((name) => [name, config[name]]));
  const slotKey = SLOT_KEYS.find((key) => isTruthy(section.values[key]));
  for (const key of section.keys.filter((one) => one !== 'postgresql')) {
    const [name = key] = Object.keys(withNewNames({ [key]: null }));
    if (name !== key && name in section.values) section.noteValue(key, `left out: ${name} wins`, { kind: 'ignored' });
    else if (key === slotKey) taken['slots'] = takeSlots(section.section(key), twin.nodeOf);
    else if (key === 'ignore_slots' && Array.isArray(section.values[key]) && !trips(section.values[key]))
      taken[key] = section.take(key);
    else if (key === 'pause') section.take(key);
    else if (!SCALAR_NAMES.includes(name)) {
      const reason = reasonAgainst(key, config, section.values);
      if (reason) section.note(key, reason);
      else Object.assign(taken, takeOtherKey(section, key, twin, explainFamiliar(key, section.values)));
    } else {
      section.take(key);
      taken[name] = config[name];
      if (unreadable.has(name))
        section.noteValue(key, `changed: Patroni cannot read it, and uses ${scalarText(config[name])}`, {
          kind: 'ignored',
        });
    }
  }
  return { ...taken, ...takeTimes(section, config, twin.patroni), ...adjustments(section, config, twin.patroni) };
}

function trips(matchers: unknown): boolean {
  return inIgnoreSlots(matchers).some(({ harm }) => harm === 'trips');
}

function reasonAgainst(key: string, config: DynamicConfig, written: Mapping): Reason | undefined {
  if (key === 'ignore_slots') return trips(written[key]) ? MALFORMED : OFF;
  if (key === 'standby_cluster')
    return config.standby_cluster
      ? leaveUntested('cluster', 'the twin is a primary cluster; topology: standby-cluster adds a site that follows it')
      : OFF;
  return config[key] === null || SLOT_KEYS.includes(key) ? OFF : undefined;
}

function explainFamiliar(key: string, written: Mapping): Reason {
  return misplacedInDynamic(written).some(({ path }) => path[0] === key)
    ? IGNORED
    : omit('equivalent', 'Patroni has no such setting');
}

function takeTimes(section: Section, config: DynamicConfig, version: string): Mapping {
  const times = timesInForce(config);
  const who = isSince(version, '3.2') ? 'Patroni' : 'like Patroni since 3.2, the twin';
  for (const name of TIMES) {
    const written = section.values[name];
    if (written !== undefined && pythonInteger(written) === undefined && section.require(name))
      section.refuse(
        name,
        `expected whole seconds for ${name}, got ${JSON.stringify(written)}: Patroni cannot read that`,
      );
    const rule = times[name] < config[name] ? ', so that loop_wait + 2 × retry_timeout ≤ ttl' : '';
    if (times[name] !== config[name])
      section.noteValue(name, `changed: ${who} runs it as ${times[name]}${rule}`, {
        ...(isSince(version, '3.2') ? { kind: 'ignored' } : CHANGED),
        runsAs: times[name],
      });
  }
  return { ...times };
}

/** The values that a stack would refuse, replaced by the nearest that it takes. */
function adjustments(section: Section, config: DynamicConfig, version: string): Mapping {
  const adjusted: Record<string, unknown> = {};
  const adjust = (name: string, value: unknown, why: string): void => {
    adjusted[name] = value;
    section.noteValue(name, `changed: ${why}`, name === 'maximum_lag_on_failover' ? CHANGED : { kind: 'ignored' });
  };
  for (const [name, least] of Object.entries(LEAST))
    if (Number(config[name]) < least) adjust(name, least, `the twin's minimum is ${least}`);
  const tooOld = `Patroni ${version} takes it as off`;
  if (config.failsafe_mode && !isSince(version, '3.0')) adjust('failsafe_mode', false, tooOld);
  if (config.synchronous_mode === 'quorum' && !isSince(version, '4.0')) adjust('synchronous_mode', false, tooOld);
  if (config.standby_cluster && readDynamicConfig({ ...section.values, standby_cluster: null }).synchronous_mode)
    adjust('synchronous_mode', false, 'Patroni turns it off in a standby cluster');
  if (config.synchronous_mode_strict && (adjusted['synchronous_mode'] ?? config.synchronous_mode) === false)
    adjust('synchronous_mode_strict', false, 'Patroni ignores it without synchronous_mode');
  return adjusted;
}

function takeSlots(slots: Section, nodeOf: Twin['nodeOf']): Mapping {
  const physical = slots.keys.filter((name) => {
    const { type, database } = sectionOf(slots.values[name]);
    if (!SLOT_NAME.test(name)) {
      slots.note(name, omit('ignored', 'Patroni refuses its name'));
      return false;
    }
    if (type === 'physical' || (type === undefined && database === undefined)) return true;
    slots.note(name, { ...omit('data', 'a logical slot, of a database that the twin does not have'), routine: false });
    return false;
  });
  for (const name of physical) slots.take(name);
  return Object.fromEntries(physical.map((name) => [nodeOf(name, 'slot') ?? name, { type: 'physical' }]));
}
