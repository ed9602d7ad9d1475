import { expect, it } from 'vitest';
import { HAPROXY_IN } from '../../../core/packages.js';
import { PATRONI_IN } from '../patroni/versions.js';
import { fixAfter, presenceIn } from './bug.js';
import { KNOWN_BUGS } from './table.js';

it.each([
  ['crash-after-base-backup', '3.2.2', 'present', '3.3.10'],
  ['crash-after-base-backup', '3.3.9', 'present', '3.3.10'],
  ['crash-after-base-backup', '4.0.0', 'present', '4.0.9'],
  ['crash-after-base-backup', '4.1.2', 'present', '4.1.3'],
  ['crash-after-base-backup', '2.1.7', 'unestablished', '3.3.10'],
  ['etcd-rebuilt-lower-term', '3.3.7', 'present', undefined],
  ['etcd-rebuilt-lower-term', '4.1.0', 'present', undefined],
  ['haproxy-frozen-connections', '3.0.11', 'present', '3.2.0'],
  ['haproxy-frozen-connections', '3.0.13', 'unestablished', '3.2.0'],
])('%s in %s is %s, and fixed in %s', (id, release, ...expected) => {
  const bug = KNOWN_BUGS.find((one) => one.id === id);
  expect(bug && [presenceIn(bug, release), fixAfter(bug, release)]).toEqual(expected);
});

it.each([
  ['crash-after-base-backup', ['3.3.10', '4.0.9', '4.0.10', '4.1.3', '4.2.0']],
  ['etcd-rebuilt-lower-term', ['3.3.6', '4.0.5']],
  ['strict-leader-kill', ['2.1.7', '3.0.4']],
  ['haproxy-frozen-connections', ['2.6.12', '3.2.0', '3.10.0']],
])('%s is not in %j', (id, releases) => {
  const bug = KNOWN_BUGS.find((one) => one.id === id);
  expect(releases.filter((release) => bug && presenceIn(bug, release) === 'absent')).toEqual(releases);
});

it.each(KNOWN_BUGS.flatMap((bug) => (bug.record ? { id: bug.id, bug, ...bug.record } : [])))(
  'agrees with the track record about $id',
  ({ bug, presentIn, absentIn }) => {
    const releases = bug.program === 'haproxy' ? HAPROXY_IN : PATRONI_IN;
    expect([presentIn, absentIn].map((suite) => presenceIn(bug, releases[suite]))).toEqual(['present', 'absent']);
  },
);
