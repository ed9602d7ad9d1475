import { spawnSync } from 'node:child_process';
import { Readable, type Writable } from 'node:stream';
import type { Engine } from '../../../infra/docker/engine.js';

/** A process of a container. Without `environment` it hides its variables, its directory and its executable. */
interface Process {
  command: string;
  environment?: readonly string[];
}

/** What is in a container. Its files are those of this machine. */
export interface Inside {
  processes: readonly Process[];
  /** Those of other containers, which it sees where they share their pids. */
  foreign?: readonly Process[];
  /** The commands of its image; all by default. */
  commands?: readonly string[];
}

const encode = (text: string): string => Buffer.from(text).toString('base64');

/** The survey is not run, since it would list the processes of this machine. */
function formatSurvey(processes: readonly Process[]): string {
  const rows = processes.map(({ command, environment }, index) => {
    const shown = environment ? [environment.join('\0'), '/', '/bin/program'] : ['', '', ''];
    return ['process', 10 + index, 1, 0, 'postgres', '', ...[command.replaceAll(' ', '\0'), ...shown].map(encode), ''];
  });
  return rows.join('\n');
}

function run({ processes, foreign = [], commands }: Inside, [command = '', ...words]: string[]) {
  if (commands && !commands.includes(command)) return { status: 127, stdout: 'executable file not found in $PATH' };
  if (words[1]?.includes('btime')) return { status: 0, stdout: formatSurvey([...foreign, ...processes]) };
  return spawnSync(command, words, { encoding: 'utf8' });
}

/** An engine with these containers, by their ids. `entered` gets the id for each command that is run in one. */
export function engineWith(containers: Readonly<Record<string, Inside>>, entered: string[] = []): Engine {
  const getContainer = (id: string) => {
    const inside = containers[id] ?? { processes: [] };
    return {
      top: () => Promise.resolve({ Processes: inside.processes.map(({ command }) => ['1', command]) }),
      modem: { demuxStream: (stream: Readable, stdout: Writable) => stream.pipe(stdout) },
      exec: ({ Cmd }: { Cmd: string[] }) => {
        entered.push(id);
        const { status, stdout } = run(inside, Cmd);
        return Promise.resolve({
          start: () => Promise.resolve(Readable.from([stdout])),
          inspect: () => Promise.resolve({ ExitCode: status }),
        });
      },
    };
  };
  return { host: '127.0.0.1', docker: { getContainer } } as unknown as Engine;
}
