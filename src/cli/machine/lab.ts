import { ExitCode } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { connectEngine } from '../../docker/engine.js';
import { removeLab, startLab, type Lab, type LabOptions } from '../../lab/lab.js';
import { readHost } from '../../setup/host.js';
import { ensureSshClient } from '../../setup/ssh-client.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';

const notify = (text: string): void => void process.stderr.write(`${text}\n`);

/** Starts a lab and leaves it running; prints how to reach it. */
export async function labUpCommand({ json, ...options }: LabOptions & { json: boolean }): Promise<CommandResult> {
  const signal = interruptible(notify);
  const engine = await connectEngine();
  await ensureSshClient(readHost(), notify);
  const lab = await startLab(engine, options, { log: notify, signal });
  return { exitCode: ExitCode.pass, stdout: `${json ? JSON.stringify(lab, null, 2) : describeLab(lab)}\n` };
}

export async function labDownCommand({ name }: { name: string }): Promise<CommandResult> {
  const wasThere = await removeLab(await connectEngine(), name);
  return { exitCode: ExitCode.pass, stdout: wasThere ? `removed the lab "${name}"\n` : `there is no lab "${name}"\n` };
}

function describeLab({ name, cluster, unit, hosts, power, ...files }: Lab): string {
  const config = shellQuoted(files.sshConfig);
  const rows = [
    ['Hosts', hosts.map((host) => `${host.name} ${host.address}`).join(', ')],
    ['Log in', `ssh -F ${config} db1`],
    ['Password', `PGPASSFILE=${shellQuoted(files.passwordFile)}`],
    ['Over SSH', `--ssh ${hosts.map((host) => host.name).join(',')} --ssh-config ${config}`],
    ['Consent', `--allow-faults ${cluster}`],
    ['Power', `--power-off ${shellQuoted(power.off)} --power-on ${shellQuoted(power.on)}`],
    ['Or by Docker', `--compose ${shellQuoted(files.composeFile)} --allow-faults`],
    ['Remove the lab', `patroni-chaos lab down${name === 'lab' ? '' : ` --name ${name}`}`],
  ];
  const lines = rows.map(([label = '', text]) => `  ${label.padEnd(15)} ${text}`);
  return [`The lab is up: cluster ${cluster}, run by ${unit}.service`, ...lines].join('\n');
}
