import { Option, type Command } from 'commander';

/** The user's configuration: `--config` with its other name `--stack`, and `--set`. */
export function addConfigOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--config <path>', 'your patroni.yml, a folder with your files, or a stack file; repeatable')
        .argParser((path, before: string[] | undefined) => [...(before ?? []), path])
        .conflicts('stack'),
    )
    .option('--stack <file>', 'the other name of --config')
    .option('--set <name=value...>', 'change a setting: loop_wait=5, synchronous_mode=on, topology=consul')
    .hook('preAction', returnOperands)
    .configureOutput({
      outputError: (text, write) => command.parent?.configureOutput().outputError?.(addPointer(text), write),
    });
}

/** In `run --set ttl=25 leader-kill`, commander takes the scenario for a second setting. */
function returnOperands(command: Command): void {
  const [operands] = command.processedArgs as unknown[];
  const items = command.getOptionValue('set') as string[] | undefined;
  if (!items || !Array.isArray(operands)) return;
  const isOperand = (item: string, index: number): boolean =>
    !item.includes('=') && items[index - 1]?.includes('=') === true;
  const firstOperand = items.findIndex(isOperand);
  if (firstOperand < 0) return;
  operands.push(...items.slice(firstOperand).filter((item) => !item.includes('=')));
  command.setOptionValueWithSource(
    'set',
    items.filter((item, index) => index < firstOperand || item.includes('=')),
    'cli',
  );
}

/** Users try these as options. They are the commonest settings, and the files that `import` takes. */
const SETTING_FLAG =
  /^(ttl|loop.wait|retry.timeout|\w+.mode(.strict)?|maximum.lag.on.\w+|primary.start.timeout|topology)$/;
const FILE_FLAG = /^(patroni|haproxy|pgbouncer|etcd|keepalived|vip-manager|show-config)$/;

/** Replaces commander's guess after an unknown option by the option that does what was meant. */
function addPointer(error: string): string {
  const [line = '', name = ''] = /^error: unknown option '--([\w-]+).*/.exec(error) ?? [];
  if (SETTING_FLAG.test(name))
    return `${line}\nTo change that setting, use --set ${name.replaceAll('-', '_')}=VALUE.\n`;
  const release = name === 'patroni' ? '\nTo choose a release of Patroni, use --set patroni=VERSION.' : '';
  return FILE_FLAG.test(name) ? `${line}\nTo run with your own file, use --config FILE.${release}\n` : error;
}
