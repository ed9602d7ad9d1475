import { refuseOverruled } from '../programs/haproxy/edit.js';
import { tableNameOf, withSetting, readStackFile } from '../../cluster/components/haproxy/edit-file.js';
import { patroniSettingOf } from '../../cluster/components/patroni/dynamic-settings.js';
import { valueAt, withValue } from '../../cluster/components/patroni/node-config.js';
import type { Mapping } from '../../cluster/components/patroni/values.js';
import { UNIT_PATHS, type Edit, type Setting } from '../../cluster/source/edit.js';
import { haproxySettings } from '../../cluster/topology/custom-haproxy.js';
import { isHaproxy, type Program } from '../../cluster/topology/programs/program.js';
import { UsageError } from '../../core/errors.js';
import { stackFrom } from '../../scenario/file/stack-file.js';
import type { Stack } from './input.js';

/** The twin with a fix. @throws UsageError if that is no valid stack. */
export async function withEdits(stack: Stack, edits: readonly Edit[]): Promise<Stack> {
  return checkedStack(edits.reduce(withEdit, stack), '');
}

/** Checks a stack that is in no file, so its problems get `prefix` in place of a line. @throws as stackFrom */
export async function checkedStack(stack: Mapping, prefix: string): Promise<Stack> {
  try {
    return await stackFrom(stack, '');
  } catch (error) {
    if (error instanceof UsageError) error.message = error.message.replaceAll(/^:\d+:\d+: /gm, () => prefix);
    throw error;
  }
}

/** The paths at which a stack file may have a setting. A parsed stack has it at the first. */
export function pathsInStack(setting: Setting): string[][] {
  if (setting.of === 'layout') return [['layout', ...setting.path.split('.')]];
  if (setting.of === 'line') return [];
  if (setting.of === 'dcs-members') return [['dcsNodes']];
  if (setting.of === 'proxy') return [['settings', tableNameOf(setting) ?? '']];
  const [key = '', ...below] = setting.path;
  if (setting.of === 'node') return [setting.node === undefined ? [key, ...below] : [key, setting.node, ...below]];
  const name = patroniSettingOf(key);
  const short = name ? ['settings', name] : below[0] === 'parameters' && ['postgresql', ...below.slice(1)];
  return [...(short ? [short] : []), ['patroni', key, ...below]];
}

function withEdit(stack: Mapping, edit: Edit): Mapping {
  if (edit.of === 'hand') return stack;
  if (edit.of === 'unit') {
    const value = typeof edit.value === 'number' ? edit.value * 1000 : edit.value;
    return withValue(stack, ['layout', 'nodes', edit.node, ...UNIT_PATHS[edit.key].split('.')], value);
  }
  if (edit.of === 'hba')
    return edit.nodes.reduce((before, node) => {
      const rules = (stack as Stack).layout?.nodes[node]?.postgres?.hba ?? [];
      return withValue(before, ['layout', 'nodes', node, 'postgres', 'hba'], [edit.rule, ...rules]);
    }, stack);
  if (edit.of === 'node' && edit.node !== undefined && edit.inLayout)
    return withValue(stack, ['layout', 'nodes', edit.node, ...edit.inLayout.path], edit.inLayout.value);
  if (edit.of === 'dynamic' && edit.path[0] === 'pause') return withValue(stack, ['layout', 'paused'], undefined);
  if (edit.of === 'node' && edit.path[0] === 'watchdog') return withWatchdog(stack as Stack, edit);
  if (edit.of === 'proxy') return withProxyEdit(stack as Stack, edit);
  const [path = []] = pathsInStack(edit);
  const { local = {} } = stack as Stack;
  const edited = withValue(stack, path, edit.value);
  // From then on Patroni writes that parameter itself.
  if (edit.path[0] === 'synchronous_mode')
    return [['postgresql'], ...Object.keys(local).map((node) => ['local', node, 'parameters'])]
      .map((section) => [...section, 'synchronous_standby_names'])
      .filter((own) => valueAt(stack, own) !== undefined)
      .reduce((before, own) => withValue(before, own, undefined), edited);
  if (edit.of !== 'dynamic' || edit.path[0] !== 'postgresql') return edited;
  // A node's own value would win.
  const overrides = Object.keys(local).map((node) => ['local', node, ...edit.path.slice(1)]);
  return overrides
    .filter((own) => valueAt(stack, own) !== undefined)
    .reduce((before, own) => withValue(before, own, edit.value), edited);
}

/** A node's mode in the layout wins over that of the stack. The runbook gives each such node a device. */
function withWatchdog(stack: Stack, { node, path, value }: Edit & { of: 'node' }): Mapping {
  return Object.entries(stack.layout?.nodes ?? {})
    .filter(([name, { watchdog }]) => watchdog && name === (node ?? name))
    .reduce(
      (before, [name, { watchdog }]) => {
        const edited = withValue(before, ['layout', 'nodes', name, ...path], value);
        return watchdog?.device ? withValue(edited, ['layout', 'nodes', name, 'watchdog', 'device'], 'usable') : edited;
      },
      withValue(stack, path, value),
    );
}

function withProxyEdit(stack: Stack, edit: Edit & { of: 'proxy' }): Mapping {
  if (stack.haproxy === undefined) return withValue(stack, pathsInStack(edit)[0] ?? [], edit.value);
  const change = (text: string): string => {
    const file = readStackFile(text);
    const edited = file ? withSetting(text.split('\n'), file, edit).join('\n') : '';
    refuseOverruled(readStackFile(edited), edit);
    return edited;
  };
  const old = stack.haproxy;
  const isMeant = ({ program, host }: Program): boolean => isHaproxy(program) && (edit.hosts?.includes(host) ?? true);
  const haproxy =
    !edit.hosts || stack.programs?.some((one) => isMeant(one) && one.file === undefined) ? change(old) : old;
  const programs = stack.programs?.map((one) => {
    const { file: own = old, ...rest } = one;
    const file = isMeant(one) ? change(own) : own;
    return isHaproxy(one.program) ? { ...rest, ...(file !== haproxy && { file }) } : one;
  });
  return {
    ...stack,
    haproxy,
    ...(programs && { programs }),
    settings: { ...stack.settings, ...haproxySettings(haproxy) },
  };
}
