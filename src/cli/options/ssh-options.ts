import { InvalidArgumentError, type Command } from 'commander';
import { NOT_ON_PROJECTS, SSH_DESTINATION } from '../../commands/request/parts.js';
import { addKubeOptions } from './kube-options.js';

/** Parses `db1,admin@db2`. */
export function destinations(text: string, before: readonly string[] = []): string[] {
  const named = text.split(',').map((word) => word.trim());
  if (named.some((word) => !SSH_DESTINATION.test(word))) {
    throw new InvalidArgumentError('Expected hosts as ssh takes them, with commas: db1,admin@db2,ssh://db3:2222.');
  }
  return [...before, ...named];
}

const CONSENT = '--allow-faults';

export function namesHosts(argv: readonly string[]): boolean {
  // A resumed drill has its hosts in its directory.
  return argv[2] === 'drill' || argv.some((word) => /^--(ssh|kube)(=|$)/.test(word));
}

/**
 * With `--ssh` and `--kube`, `--allow-faults` is followed by names. With `--compose` it is a flag, which a scenario's name may follow.
 * There names count as such after `=`, or by a comma or a colon. The form with names becomes an option of its own before commander reads the line.
 */
export function withNamedConsent(argv: readonly string[]): string[] {
  const isNames = namesHosts(argv) ? /^(?!-)/ : /^[^-].*[,:]/;
  const hasNames = (word: string, next = '-'): boolean =>
    word.startsWith(`${CONSENT}=`) || (word === CONSENT && isNames.test(next));
  return argv.map((word, index) => (hasNames(word, argv[index + 1]) ? word.replace(CONSENT, `${CONSENT}-on`) : word));
}

/** Adds the options of a drill on real hosts or pods. */
export function addDrillOptions(command: Command): Command {
  addSshOptions(command, `break the cluster on these hosts: db1,db2,db3; needs ${CONSENT} CLUSTER`)
    .option('--dry-run', 'with --ssh or --kube: print every command, and change nothing')
    .option('--power-off <command>', 'with --ssh: a command of this machine that cuts the power of {host}')
    .option('--power-on <command>', 'with --ssh: the command that switches {host} on again');
  const others = [...NOT_ON_PROJECTS, 'compose', 'keep', 'matrix'];
  command.options.find((option) => option.name() === 'ssh')?.conflicts(others);
  return addKubeOptions(
    command,
    `break the cluster in these pods: staging/orders; needs ${CONSENT} CLUSTER`,
    others,
  ).option('--tools-image <image>', "with --kube: an image with nft or iptables, if Patroni's has neither");
}

/** Adds the options that name real hosts. */
export function addSshOptions(command: Command, purpose: string): Command {
  return command
    .option('--ssh <hosts>', purpose, destinations)
    .option('--ssh-config <file>', 'instead of ~/.ssh/config, as for `ssh -F`');
}
