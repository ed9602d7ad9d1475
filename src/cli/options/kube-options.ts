import { InvalidArgumentError, type Command } from 'commander';
import { NAMESPACE_AND_CLUSTER } from '../../commands/request/parts.js';

const OF_HOSTS = ['ssh', 'sshConfig', 'cluster', 'powerOff', 'powerOn'];

function namespaceAndCluster(text: string): string {
  if (NAMESPACE_AND_CLUSTER.test(text)) return text;
  throw new InvalidArgumentError('Expected a namespace and the name of a cluster: staging/orders.');
}

/** Adds the options that name a cluster on Kubernetes. `others` cannot be used with them. */
export function addKubeOptions(command: Command, purpose: string, others: readonly string[]): Command {
  command
    .option('--kube <namespace/cluster>', purpose, namespaceAndCluster)
    .option('--context <name>', "with --kube: instead of kubectl's current context")
    .option('--kubeconfig <file>', 'with --kube: instead of KUBECONFIG and ~/.kube/config')
    .hook('preAction', () => {
      const own = ['context', 'kubeconfig', 'tools-image'].map((name) =>
        command.options.find((one) => one.name() === name),
      );
      const given = own.find((option) => option && command.getOptionValue(option.attributeName()) !== undefined);
      if (given && command.getOptionValue('kube') === undefined) command.error(`error: ${given.long} needs --kube`);
    });
  command.options.find((option) => option.name() === 'kube')?.conflicts([...OF_HOSTS, ...others]);
  return command;
}
