import { describe, expect, it } from 'vitest';
import { nearestPackages } from './versions.js';

describe('the nearest packages', () => {
  it.each([
    ['17', '4.0.7', { suite: 'trixie' }, []],
    ['17', '4.0.2', { suite: 'trixie' }, ['Patroni 4.0.2']],
    ['16', '3.3.2', { suite: 'trixie', versions: { patroni: 'bookworm' } }, ['PostgreSQL 16', 'Patroni 3.3.2']],
    ['14', '2.1.3', { suite: 'bookworm' }, ['PostgreSQL 14', 'Patroni 2.1.3']],
    ['14', '4.1.0', { suite: 'bookworm', versions: { patroni: 'forky' } }, ['PostgreSQL 14', 'Patroni 4.1.0']],
    ['9.6', '1.6.5', { suite: 'bullseye' }, ['PostgreSQL 9.6', 'Patroni 1.6.5']],
    ['19', '5.0.0', { suite: 'forky' }, ['PostgreSQL 19', 'Patroni 5.0.0']],
  ])('for PostgreSQL %s and Patroni %s', (postgresql, patroni, packages, differences) => {
    const { changes, ...found } = nearestPackages({ postgresql, patroni });
    expect(found).toEqual(packages);
    expect(changes.map(({ was }) => was)).toEqual(differences);
  });

  it('are the usual ones where no version is known', () => {
    expect(nearestPackages({})).toEqual({ suite: 'trixie', changes: [] });
  });
});
