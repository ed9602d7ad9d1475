import { spawn, type ChildProcess, type ChildProcessByStdio } from 'node:child_process';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';

/**
 * Each line of its input lists the process groups that run. It ends those of the last line when the input ends, which
 * the kernel sees to however this process dies.
 */
const REAPER = `groups=; while read -r line; do groups=$line; done
left=; for group in $groups; do kill -TERM "-$group" && left="$left $group"; done
[ -z "$left" ] || sleep 1
for group in $left; do kill -KILL "-$group"; done`;

const groups = new Set<number>();
let reaper: ChildProcessByStdio<Writable, null, null> | undefined;

/**
 * Has a detached child end with this process, also after a kill -9, and with it what it has started, such as ssh's
 * jump. The end of its input is not enough: ssh waits for every connection in its tunnels, and kubectl for its API.
 */
export function tied<Child extends Pick<ChildProcess, 'pid' | 'once'>>(child: Child): Child {
  const { pid } = child;
  if (pid === undefined) return child;
  groups.add(pid);
  child.once('exit', () => {
    groups.delete(pid);
    tellReaper();
  });
  tellReaper();
  return child;
}

function tellReaper(): void {
  reaper ??= startReaper();
  reaper.stdin.write(`${[...groups].join(' ')}\n`);
}

function startReaper(): NonNullable<typeof reaper> {
  const started = spawn('/bin/sh', ['-c', REAPER], { detached: true, cwd: '/', stdio: ['pipe', 'ignore', 'ignore'] });
  const forget = (): void => void (reaper = undefined);
  started.once('error', forget).once('exit', forget).unref();
  started.stdin.on('error', () => undefined);
  if (started.stdin instanceof Socket) started.stdin.unref();
  return started;
}
