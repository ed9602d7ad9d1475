import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';
import { askForVariable, DRILL_OPTION } from '../../../cluster/source/facts.js';
import type { ConfigCommand } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { findConfigCommands } from '../config-commands.js';
import { askForFile } from '../folder/file-list.js';
import type { Installation } from './launches.js';
import { GAP_CAUSES, type Gap, type PlanResult } from './rendering.js';

/** Gives each gap of a rendering its scope, and the fact that answers it. */

/** Commands and modules that change a node's settings otherwise than through the dynamic configuration. */
const NODE_CHANGE = /pg_createconfig_patroni|alter system set|postgresql_set/i;
const PAUSE = /patronictl\b.*\spause\b/;

export function describeGap({ cause, name, at, text = '', error, hidesMore }: Gap, affects: Change['affects']): Change {
  const option = (cause === 'branch' || cause === 'fact') && !hidesMore ? askForVariable(name) : undefined;
  const isOfNode = cause === 'command' && NODE_CHANGE.test(`${name} ${text}`);
  const isOfDcs = cause === 'command' && !isOfNode && (name === 'edit-config' || PAUSE.test(text));
  return {
    at: at?.join(':') ?? 'not known',
    was: name,
    why: GAP_CAUSES[cause],
    kind: 'unread',
    affects,
    name,
    ...(option && { option }),
    // A role that is applied beside the project's own templates does not rewrite their lines.
    ...(cause === 'role' && { onlyAdds: true }),
    ...(cause === 'proxy' && { option: DRILL_OPTION }),
    ...(error && { was: `an expression that fails with "${error}"`, why: 'Ansible would stop here' }),
    ...((cause === 'command' || cause === 'edit') && { changesSettings: true }),
    ...(isOfNode && { overrules: ['patroni', 'dynamic'] }),
    ...(isOfDcs && { overrules: ['dynamic'], option: '--show-config FILE' }),
  };
}

/** A gap in a program's files can change only that program. Its file answers it, unless the gap is in another one. */
export function describeProgramGaps(
  { program, host, launches, gaps }: Installation,
  affects: Change['affects'],
  { hosts }: PlanResult,
): Change[] {
  const files = hosts.find(({ name }) => name === host.name)?.files ?? [];
  const configurations = launches.flatMap((one) => one.files).filter((file) => classifyFile(file) === 'config');
  const isOfOtherFile = (gap: Gap): boolean => {
    const file = files.find((one) => one.gaps.includes(gap));
    return !!file && launches.length > 0 && !configurations.some(({ deployedAt }) => deployedAt === file.deployedAt);
  };
  return gaps.map((gap) => ({
    ...(gap.cause !== 'stopped' && !isOfOtherFile(gap) && { option: askForFile(program) }),
    ...describeGap(gap, affects),
    overrules: [program],
  }));
}

/** Splits the gaps of a whole plan into the commands that change the dynamic configuration, and the rest. */
export function sortGaps({ gaps, hosts }: PlanResult, isOnly: boolean): { commands: ConfigCommand[]; rest: Gap[] } {
  const readFile: ConfigCommand['readFile'] = (deployedAt) => {
    const copies = hosts.flatMap(({ files }) => files.filter((file) => file.deployedAt === deployedAt));
    const { path, text, origins } = copies[0] ?? {};
    const isCertain = copies.every((file) => file.gaps.length === 0 && file.text === text);
    const lines = origins?.map(([from, line]) => ({ path: from, line }));
    return Promise.resolve(isCertain && path && text !== undefined ? { path, text, origins: lines } : undefined);
  };
  const listCommands = ({ cause, at, text, isConditional = false }: Gap): ConfigCommand[] => {
    if (cause !== 'command' || text === undefined || !at) return [];
    const [, method, url = '', body = ''] = /^(PATCH|PUT) (\S+) (.*)$/s.exec(text) ?? [];
    const words = method ? ['curl', '-X', method, url, '-d', body] : [text];
    // Among several clusters, a task may mean any.
    return findConfigCommands({ path: at[0], line: at[1], words, isConditional: isConditional || !isOnly, readFile });
  };
  const doesMore = ({ text = '' }: Gap): boolean => NODE_CHANGE.test(text) || PAUSE.test(text);
  const commands = gaps.map(listCommands);
  return {
    commands: commands.flat(),
    rest: gaps.filter((gap, index) => commands[index]?.length === 0 || doesMore(gap)),
  };
}
