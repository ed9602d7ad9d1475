import { Option, type Command } from 'commander';
import { DEFAULT_SHAPE, SHAPES } from '../../targets/lab/shapes.js';
import type { Act } from '../scenarios/list.js';
import type { LabUpOptions } from './lab.js';

/** Adds `lab up` and `lab down`. */
export function addLabCommand(cli: Command, act: Act): void {
  const lab = cli.command('lab').description('hosts or Kubernetes in containers, to try --ssh and --kube on');
  const name = new Option('--name <name>', 'tells several labs apart').default('lab');
  const unit = new Option('--unit <unit>', "which of Debian's units runs Patroni");
  const shape = new Option('--shape <shape>', 'how the cluster on the hosts is built');
  lab
    .command('up')
    .description('start the hosts, each with Patroni, PostgreSQL, etcd and HAProxy, and leave them running')
    .addOption(shape.choices(Object.keys(SHAPES)).default(DEFAULT_SHAPE))
    .addOption(unit.choices(['patroni', 'patroni@']).default('patroni'))
    .addOption(new Option('--kube', 'start Kubernetes with two clusters instead').conflicts(['shape', 'unit']))
    .addOption(name)
    .option('--json', 'print one JSON document on stdout', false)
    .action(act(async (options: LabUpOptions) => (await import('./lab.js')).labUpCommand(options)));
  lab
    .command('down')
    .description('remove the hosts or nodes, their data and their keys')
    .addOption(name)
    .action(act(async (options: { name: string }) => (await import('./lab.js')).labDownCommand(options)));
}
