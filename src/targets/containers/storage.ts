import type { Container } from './engine.js';

type Mount = Container['Mounts'][number];

/** The mount that has a path of the container; undefined for the container's own file system. */
function mountOf({ Mounts, HostConfig }: Container, path: string): Mount | undefined {
  const inMemory = ['/dev/shm', ...Object.keys(HostConfig.Tmpfs)];
  return [...Mounts, ...inMemory.map((Destination) => ({ Type: 'tmpfs', Source: '', Destination }))]
    .filter(({ Destination }) => `${path}/`.startsWith(Destination.replace(/\/?$/, '/')))
    .toSorted((a, b) => b.Destination.length - a.Destination.length)[0];
}

/** What erases a path of a container, if anything does. A volume without a name goes with `--rm`. */
export function erasedBy(container: Container, path: string): 'stop' | 'removal' | undefined {
  const { Type, Name = '' } = mountOf(container, path) ?? {};
  if (Type === 'tmpfs') return 'stop';
  return Type === undefined || /^[\da-f]{64}$/.test(Name) ? 'removal' : undefined;
}

/** Where the host has a file that the container writes, also while that is stopped. */
export function pathOnHost(container: Container, path: string): string | undefined {
  const { Source = container.GraphDriver?.Data['UpperDir'], Destination = '' } = mountOf(container, path) ?? {};
  return Source ? Source + path.slice(Destination.replace(/\/$/, '').length) : undefined;
}
