import { describe, expect, it } from 'vitest';
import { nearestPackages } from './versions.js';

describe('the nearest packages', () => {
  it.each([
    ['17', '4.0.7', { suite: 'trixie' }, []],
    ['17', '4.0.2', { suite: 'trixie', versions: { patroni: '4.0.2' } }, []],
    ['16.4', '3.3.2', { suite: 'trixie', versions: { postgresql: '16.4', patroni: '3.3.2' } }, []],
    ['14', '2.1.3', { suite: 'trixie', versions: { postgresql: '14', patroni: '2.1.3' } }, []],
    ['15.6', '4.1.5', { suite: 'bookworm', versions: { postgresql: '15.6', patroni: '4.1.5' } }, []],
    ['15', '2.0.2', { suite: 'bookworm' }, ['Patroni 2.0.2']],
    ['12.9', '2.1.3', { suite: 'bullseye', versions: { patroni: '2.1.3' } }, ['PostgreSQL 12.9']],
    ['9.6', '1.6.5', { suite: 'bullseye' }, ['PostgreSQL 9.6', 'Patroni 1.6.5']],
    ['19', '5.0.0', { suite: 'trixie', versions: { postgresql: '19', patroni: '5.0.0' } }, []],
    ['18', '4.0.7', { suite: 'forky', versions: { postgresql: '18', patroni: 'trixie' } }, []],
  ])('for PostgreSQL %s and Patroni %s', (postgresql, patroni, packages, differences) => {
    const { changes, ...found } = nearestPackages({ postgresql, patroni });
    expect(found).toEqual(packages);
    expect(changes.map(({ was }) => was)).toEqual(differences);
  });

  it('are the usual ones where no version is known', () => {
    expect(nearestPackages({})).toEqual({ suite: 'trixie', changes: [] });
  });
});
