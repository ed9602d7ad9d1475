import { describe, expect, it } from 'vitest';
import { formatPackages, packagesOfRun, suitesOf, type Packages } from '../../core/packages.js';
import { suiteOfImage } from './build-context.js';

const mixed: Packages = { suite: 'bookworm', versions: { patroni: 'forky', etcd: 'trixie' } };

describe('the packages of a stack', () => {
  it('give each image the suite of its program', () => {
    const images = ['etcd', 'haproxy', 'patroni', 'patroni-routes', 'subscriber'] as const;
    const suites = images.map((target) => suiteOfImage(mixed, target));
    // Patroni is only Python: PostgreSQL decides where an image with both of them comes from.
    expect(suites).toEqual(['trixie', 'bookworm', 'bookworm', 'bookworm', 'bookworm']);
    expect(suiteOfImage({ ...mixed, versions: { postgresql: 'trixie' } }, 'patroni')).toBe('trixie');
  });

  it('need the base image of every suite', () => {
    expect(suitesOf(mixed)).toEqual(['bookworm', 'forky', 'trixie']);
  });

  it('are options again in the command that repeats a run', () => {
    const source = { ...mixed, patroniSource: '/home/me/my patroni@0123abc' };
    expect(formatPackages(packagesOfRun(source))).toBe(
      " --suite bookworm --versions patroni=forky,etcd=trixie --patroni-source '/home/me/my patroni@0123abc'",
    );
    expect(formatPackages({})).toBe('');
  });
});
