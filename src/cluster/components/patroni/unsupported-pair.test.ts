import { expect, it } from 'vitest';
import { describeUnsupportedPair, describeUntestedVersions } from './versions.js';

it.each([
  ['2.1.3', '17.6', '3.3.3'],
  ['2.0.2', '15.14', '2.1.5'],
  ['3.3.11', '18.0', '4.0.7'],
  ['3.2', '17', '3.3.3'],
])('says that Patroni %s does not support PostgreSQL %s', (patroni, postgresql, since) => {
  expect(describeUnsupportedPair({ patroni, postgresql })).toContain(`add that in Patroni ${since}.`);
});

it.each([
  ['3.3.3', '17.6'],
  ['4.0.10', '18.0'],
  ['3.3', '17'],
  ['2.0.2', '13.23'],
  ['4.1.0', '19.0'],
  ['', ''],
])('says nothing of Patroni "%s" with PostgreSQL "%s"', (patroni, postgresql) => {
  expect(describeUnsupportedPair({ patroni, postgresql })).toBeUndefined();
});

it.each([
  ['5.0.1', '17.12', 'not with Patroni 5.0.1.'],
  ['5.0.10', '18', 'not with Patroni 5.0.10.'],
  ['4.1.6', '19beta1', 'not with PostgreSQL 19.'],
  ['5.1.x', '19.0', 'not with Patroni 5.1.x or PostgreSQL 19.'],
])('Patroni %s with PostgreSQL %s is newer than what was tested', (patroni, postgresql, note) => {
  expect(describeUntestedVersions({ patroni, postgresql })).toContain(note);
});

it.each([
  ['4.1.6', '18.10'],
  ['4.1.x', '13'],
  ['4.0.12', '9.6.24'],
  ['', ''],
  ['unknown', 'unknown'],
])('Patroni "%s" with PostgreSQL "%s" gets no such note', (patroni, postgresql) => {
  expect(describeUntestedVersions({ patroni, postgresql })).toBeUndefined();
});
