import { formatJson } from '../json-output.js';
import { ExitCode, UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { connectEngine, type Engine } from '../../infra/docker/engine.js';
import { startKubeLab, type KubeLab } from '../../targets/lab/kube-lab.js';
import { isOnBridge, removeLab, startLab, type Lab, type LabOptions } from '../../targets/lab/lab.js';
import { DEFAULT_SHAPE, SHAPES } from '../../targets/lab/shapes.js';
import { requireSshClient } from '../../infra/remote/ssh/client.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { findProgram } from '../../core/programs.js';
import { kubeProgramsFolder } from '../../targets/lab/kube-image.js';

const notify = (text: string): void => void process.stderr.write(`${text}\n`);

export type LabUpOptions = LabOptions & { json: boolean; kube?: boolean };

/** Starts a lab and leaves it running; prints how to reach it. */
export async function labUpCommand({ json, kube, ...options }: LabUpOptions): Promise<CommandResult> {
  if (options.shape !== DEFAULT_SHAPE && options.unit !== 'patroni') {
    throw new UsageError(`--unit is for the shape ${DEFAULT_SHAPE}, got --shape ${options.shape}`);
  }
  const signal = interruptible(notify);
  const engine = await connectEngine();
  if (kube) {
    const lab = await startKubeLab(engine, options.name, { log: notify, signal });
    return {
      exitCode: ExitCode.pass,
      stdout: json ? formatJson(lab) : `${describeKubeLab(lab, engine)}\n`,
    };
  }
  requireSshClient();
  const lab = await startLab(engine, options, { log: notify, signal });
  return { exitCode: ExitCode.pass, stdout: json ? formatJson(lab) : `${describeLab(lab)}\n` };
}

export async function labDownCommand({ name }: { name: string }): Promise<CommandResult> {
  const wasThere = await removeLab(await connectEngine(), name);
  return { exitCode: ExitCode.pass, stdout: wasThere ? `removed the lab "${name}"\n` : `there is no lab "${name}"\n` };
}

function describeKubeLab({ name, kubeconfig, passwordFile, toolsImage }: KubeLab, engine: Engine): string {
  const lacksKubectl = findProgram('kubectl') === null && process.platform === 'linux';
  return [
    'The lab is up: Kubernetes with three nodes and two clusters',
    `  Reach it        export KUBECONFIG=${shellQuoted(kubeconfig)} PGPASSFILE=${shellQuoted(passwordFile)}`,
    ...(lacksKubectl ? [`  Its kubectl     export PATH="$PATH":${shellQuoted(kubeProgramsFolder(engine))}`] : []),
    '  Look around     kubectl --context admin get pods --all-namespaces',
    `  Like Spilo      --kube staging/orders --allow-faults orders --tools-image ${toolsImage}`,
    "  Like Crunchy's  --kube restricted/billing --allow-faults billing --dsn postgresql://postgres@/postgres",
    `  Remove the lab  patroni-chaos lab down${name === 'lab' ? '' : ` --name ${name}`}`,
  ].join('\n');
}

export function describeLab({ name, cluster, shape, unit, hosts, power, via, ...files }: Lab): string {
  const config = shellQuoted(files.sshConfig);
  const byDocker = shape !== 'containers' && hosts.every(isOnBridge);
  const rows = [
    ['Hosts', hosts.map((host) => `${host.name} ${host.address}`).join(', ')],
    ['Log in', `ssh -F ${config} db1`],
    ['Password', `PGPASSFILE=${shellQuoted(files.passwordFile)}`],
    ['Over SSH', `--ssh ${hosts.map((host) => host.name).join(',')} --ssh-config ${config}`],
    ...(via === undefined ? [] : [['Application', `--via ${via}`]]),
    ['Consent', `--allow-faults ${cluster}`],
    ['Power', `--power-off ${shellQuoted(power.off)} --power-on ${shellQuoted(power.on)}`],
    ...(byDocker ? [['Or by Docker', `--compose ${shellQuoted(files.composeFile)} --allow-faults`]] : []),
    ['Remove the lab', `patroni-chaos lab down${name === 'lab' ? '' : ` --name ${name}`}`],
  ];
  const lines = rows.map(([label = '', text]) => `  ${label.padEnd(15)} ${text}`);
  return [`The lab is up: cluster ${cluster}, run by ${SHAPES[shape].runBy(unit)}`, ...lines].join('\n');
}
