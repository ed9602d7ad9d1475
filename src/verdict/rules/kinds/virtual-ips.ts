import { memberName, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText, type Mapping } from '../../../cluster/components/patroni/values.js';
import type { VirtualIp, Written } from '../../../cluster/components/vip/virtual-ip.js';
import { withPlace } from '../describe.js';
import { byHand, type Setting } from '../edit.js';
import { fileRule, type Files } from '../files.js';

type Mistake = [text: string, index: number, field: 'key' | 'value' | 'routerId'];

/** A virtual IP that does not follow every leader, or that two hosts have at once. The twin has none, so no drill shows it. */
export const virtualIp = fileRule('virtual-ip', (files) => {
  const mistakes = files.virtualIps.flatMap((one, index) => mistakesOf(one, index, files));
  const distinct = mistakes.filter(([text], index) => mistakes.findIndex(([other]) => other === text) === index);
  const settings = distinct.map(([, index, field]): Setting => ({
    of: 'layout',
    path: `virtualIps.${index}.${field}`,
  }));
  if (!settings[0]) return undefined;
  const parts = settings.map((setting, index) => withPlace(files, distinct[index]?.[0] ?? '', setting));
  return {
    title: 'The virtual IP does not reach every leader',
    severity: 'no-failover',
    text: `${parts.join('; ')}: the virtual IP does not reach every leader`,
    cause: settings[0],
    fix: {
      edits: [byHand('correct these values, and restart that program on one host at a time')],
      preconditions: ['The address is meant for this cluster, and no flag or variable overrules the file.'],
      cost: 'The address can move once, which ends the sessions that go through it.',
    },
  };
});

function mistakesOf(own: VirtualIp, index: number, { virtualIps, nodes }: Files): Mistake[] {
  const earlier = virtualIps.slice(0, index).filter(({ address }) => address.value === own.address.value);
  if ('tracks' in own) {
    const other = earlier.find((one) => 'tracks' in one)?.routerId;
    if (!differ(own.routerId, other?.value)) return [];
    return [
      [
        `keepalived has ${own.address.value} under two values of virtual_router_id, so two hosts take it`,
        index,
        'routerId',
      ],
    ];
  }
  const files = nodes.map(({ written }) => written).filter((written) => written !== undefined);
  if (own.dcsType === 'patroni' || !files[0]) return [];
  const [key, names] = [leaderKeyOf(files[0]), files.map(memberName)];
  const isWrongKey = differ(own.key && { ...own.key, value: own.key.value.replace(/^\/?/, '/') }, key);
  const isStranger = files.length === nodes.length && names.every((name) => differ(own.value, name));
  const isTwice = earlier.some(
    (one) => 'key' in one && own.value && one.value?.value === own.value.value && one.value.path !== own.value.path,
  );
  const all: (Mistake | false)[] = [
    isWrongKey && [`vip-manager follows ${own.key?.value}, but the leader key is ${key}`, index, 'key'],
    isStranger && [`vip-manager waits for the leader ${own.value?.value}, which is no member's name`, index, 'value'],
    isTwice && [`two vip-managers take the address while ${own.value?.value} leads`, index, 'value'],
  ];
  return all.filter((one) => one !== false);
}

/** False where either is unknown or has a placeholder. */
function differ(written: Written | undefined, value: string | undefined): boolean {
  return written !== undefined && value !== undefined && written.value !== value && !/[{$]/.test(written.value + value);
}

/** Source: dcs/__init__.py, client_path. */
function leaderKeyOf(file: Mapping): string | undefined {
  const [namespace, scope, group] = [
    file['namespace'] ?? 'service',
    file['scope'],
    valueAt(file, ['citus', 'group']),
  ].map(scalarText);
  return scope ? `/${namespace}/${scope}/${group}/leader`.replaceAll(/\/+/g, '/') : undefined;
}
