import { isIP } from 'node:net';
import { tryPyYaml } from '../patroni/pyyaml.js';
import { scalarText, sectionOf } from '../patroni/values.js';
import type { VipManagerIp, Written } from '../vip/virtual-ip.js';

/** The settings that are read, each with its older names. Source: vipconfig/config.go. */
const NAMES = {
  ip: ['ip'],
  dcsType: ['dcs-type', 'type', 'endpoint_type'],
  key: ['trigger-key', 'key'],
  value: ['trigger-value', 'nodename', 'host'],
};

/** The variable that stands for a setting. */
export function vipVariable(name: string): string {
  return `VIP_${name.toUpperCase().replaceAll('-', '_')}`;
}

/**
 * The address of a vip-manager; undefined where it has none.
 * @param overriding Its flags and variables, which win over its YAML file.
 */
export function parseVipManager(
  { path, text }: { path: string; text: string },
  overriding: (name: string) => Written | undefined = () => undefined,
): VipManagerIp | undefined {
  const yaml = tryPyYaml(text);
  const values = Object.entries(sectionOf(yaml?.value));
  const inFile = (name: string): Written | undefined => {
    const [key = '', value] = values.findLast(([own]) => own.toLowerCase() === name) ?? [];
    return yaml && { value: scalarText(value), path, line: yaml.at([key]).line };
  };
  const setting = (names: readonly string[]): Written | undefined =>
    [...names.map(overriding), ...names.map(inFile)].find((one) => one?.value);
  const address = setting(NAMES.ip);
  if (!address || isIP(address.value) === 0) return undefined;
  const dcsType = setting(NAMES.dcsType)?.value ?? 'etcd';
  return { program: 'vip-manager', address, dcsType, key: setting(NAMES.key), value: setting(NAMES.value) };
}
