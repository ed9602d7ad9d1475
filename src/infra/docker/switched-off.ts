import type Docker from 'dockerode';

/**
 * The containers that stand for a dead host (scenario/faults/switch-off.ts), each with the time at which it was started.
 * The engine says that they run, and so keeps their addresses, names and published ports. For us they are down.
 */
export const switchedOff = new Map<string, string>();

/** Starts a container that has ended, or that is switched off. */
export async function switchOn(container: Docker.Container): Promise<void> {
  if (switchedOff.has(container.id) && (await container.inspect()).State.Running) {
    await container.kill({ signal: 'SIGKILL' });
    await container.wait();
  }
  switchedOff.delete(container.id);
  await container.start();
}
