import { isSince } from '../../../components/patroni/versions.js';
import { scalarText } from '../../../components/patroni/values.js';
import { flagOf, type EtcdSetting } from './file.js';
import { hasFlag, isSwitch, TWIN_RELEASE } from './flags.js';

/** The types of etcd's settings (embed/config.go). etcd converts nothing in YAML: a quoted number is a text. */

interface ValueType {
  inYaml: keyof typeof YAML_TYPES;
  /** The texts that a flag or a variable takes. Absent for names, paths and addresses. */
  pattern?: RegExp;
}

const YAML_TYPES = {
  'true or false': (value: unknown) => typeof value === 'boolean',
  'a number without a unit or quotes': Number.isInteger,
  'a number of nanoseconds': Number.isInteger,
  'a list': Array.isArray,
  'a quoted string': (value: unknown) => typeof value === 'string',
};

const DURATION = /^-?(0|([\d.]+([nuµm]?s|m|h))+)$/;
const text = (pattern: RegExp): ValueType => ({ inYaml: 'a quoted string', pattern });

/** The first row that matches a flag counts. */
const TYPES: readonly [flag: RegExp, type: ValueType][] = [
  [
    /^(max-|proxy-|heartbeat-|election-)|(count|bytes|limit|cost|ttl|validity|rate)$/,
    { inYaml: 'a number without a unit or quotes', pattern: /^[-+]?\d[\d_]*$|^0x[\da-f]+$/i },
  ],
  [/^grpc-keepalive|-(interval|check-time|duration)$/, { inYaml: 'a number of nanoseconds', pattern: DURATION }],
  [/^(cipher-suites|log-outputs)$/, { inYaml: 'a list', pattern: /^/ }],
  [/^initial-cluster-state$/, text(/^(new|existing)$/)],
  [/^auto-compaction-mode$/, text(/^(periodic|revision)$/)],
  [/^auto-compaction-retention$/, text(new RegExp(`^\\d+$|${DURATION.source}`))],
  [/^log-level$/, text(/^(debug|info|warn(ing)?|error|d?panic|fatal)$/i)],
  [/^(logger|metrics|tls-m..-version)$/, text(/^/)],
  [/^(name|cors|host-whitelist)$|-(dir|token|(cert|key|ca)-file)$/, { inYaml: 'a quoted string' }],
];

export function findValueType(flag: string): ValueType | undefined {
  if (isSwitch(flag)) return { inYaml: 'true or false', pattern: /^([01tf]|true|false)$/i };
  return TYPES.find(([pattern]) => pattern.test(flag))?.[1];
}

/** Says why etcd refuses the value of a setting, as a clause about the member. Releases before 3.4 had other types. */
export function describeBadValue(setting: EtcdSetting, release: string = TWIN_RELEASE): string | undefined {
  const { way, value = true } = setting;
  const flag = flagOf(setting) ?? '';
  const isOther = !isSince(release, '3.4') && /^(log|auto-compaction)/.test(flag);
  const type = hasFlag(flag, release) && !isOther ? findValueType(flag) : undefined;
  if (!type || value === null) return undefined;
  if (way === 'yaml' && !YAML_TYPES[type.inYaml](value)) return `takes only ${type.inYaml} for ${flag}`;
  if (value === '' || (way === 'yaml' && typeof value !== 'string') || type.pattern?.test(scalarText(value)) !== false)
    return undefined;
  return isSwitch(flag) ? `takes only true or false for ${flag}` : `does not take that value of ${flag}`;
}
