import { memberName, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import type { KnownMember, Members } from '../../members.js';
import type { Twin } from './parameters.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import type { Section } from '../../../cluster/source/section.js';
import type { Launch } from '../../../cluster/source/source.js';
import { readTags } from '../../../cluster/components/patroni/tags.js';

/**
 * The twin's node for each file. Adds the files' members, unless those of a running cluster are there already.
 */
export function assignNodes(
  launches: ReadonlyMap<Section, Launch>,
  members: Members,
  otherHosts: readonly string[] = [],
): Map<string, Section> {
  const files = [...launches.keys()];
  const running = members.count;
  const nodes = new Map<string, Section>();
  const unknown: Section[] = [];
  for (const [index, file] of files.entries()) {
    const host = launches.get(file)?.host?.name;
    const fallback = host ?? (files.length > 1 ? `file ${index + 1}` : undefined);
    const member = memberOf(file, running === 0 ? fallback : undefined, host, otherHosts);
    // Files with the same host are different members all the same.
    const find = (): string | null => (member ? members.find(member, new Set(nodes.keys())) : null);
    if (member && find() === null) members.add(member);
    const unnamed = member ? undefined : memberOf(file, '');
    const node = unnamed ? members.find(unnamed, new Set(nodes.keys())) : find();
    if (node === null) unknown.push(file);
    else nodes.set(node, file);
  }
  for (const file of unknown) {
    const node = files.map((_file, index) => `patroni${index + 1}`).find((one) => !nodes.has(one)) ?? '';
    nodes.set(node, file);
    const reason = {
      why: 'assumed: it applies to one node only, since the file names no member',
      kind: 'assumed',
      affects: 'promotion',
      option: '--patroni FILE',
    } as const;
    const { nofailover, nosync, nostream } = readTags(file.section('tags').values);
    if (nofailover || nosync || nostream) file.note('tags', reason);
    if (valueAt(file.values, ['postgresql', 'recovery_conf', 'recovery_min_apply_delay']) !== undefined)
      file.section('postgresql').note('recovery_conf', reason);
  }
  return nodes;
}

function memberOf(
  { values }: Section,
  unnamed: string | undefined,
  ownHost?: string,
  otherHosts: readonly string[] = [],
): KnownMember | undefined {
  const filledIn = (text = ''): string | undefined => (text === '' || placeholderIn(text) ? undefined : text);
  const address = filledIn(scalarText(valueAt(values, ['postgresql', 'connect_address'])));
  const [, announced = '', announcedPort] = /^\[?(.+?)\]?(?::(\d+))?$/.exec(address ?? '') ?? [];
  const [host, port] = announced === '' || otherHosts.includes(announced) ? [] : [announced, announcedPort];
  const name = filledIn(memberName(values)) ?? unnamed;
  return name === undefined
    ? undefined
    : { name, host: host ?? ownHost ?? name, port: port === undefined ? undefined : Number(port) };
}

/**
 * Finds a node by the name of its member, or by the name that Patroni gives that member's slot. Patroni
 * knows no member by its host, so that is a guess only for a node whose name no source has.
 */
export function nodeFinder(members: Members, names: readonly string[]): Twin['nodeOf'] {
  const slotOf = (name: string): string => name.toLowerCase().replaceAll(/[-.]/g, '_');
  const find = (name: string): string | null => members.find({ name, host: name });
  return (wanted, as) => {
    const name = names.find((one) =>
      as === 'standby' ? one.toLowerCase() === wanted.toLowerCase() : one === wanted || (as && slotOf(one) === wanted),
    );
    if (name !== undefined) return find(name);
    return names.map(find).includes(find(wanted)) ? null : find(wanted);
  };
}
