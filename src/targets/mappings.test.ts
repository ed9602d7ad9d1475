import { expect, it } from 'vitest';
import { findDcsMembers } from './compose/dcs-members.js';
import { parseMap } from './shared/map-option.js';
import { findMembers } from './compose/members.js';
import { container, ENGINE, hostOf } from './compose/testing/project.js';
import { usualPorts } from './find/usual-ports.js';
import { nameTarget } from './name-target.js';
import { TARGETS } from './registry.js';

const usual = await usualPorts();

it('waits for a mapped member that does not run', async () => {
  const { silent } = await findMembers(ENGINE, [], { map: parseMap(['patroni=db-a']), usual });
  expect(silent).toEqual(['db-a (it does not run)']);
});

it('does not go on without a mapped member of the DCS', async () => {
  const running = [hostOf(container('kv'))];
  const search = { map: parseMap(['etcd=kv']), cluster: { scope: 'demo' }, usual };
  await expect(findDcsMembers(ENGINE, running, search)).rejects.toThrow('in --map etcd=kv, got none');
});

it('refuses a second Service for writes', () => {
  expect(() => nameTarget({ kube: 'a/b', map: ['write=one', 'write=two'] }, TARGETS)).toThrow(
    'expected one Service to write through, got --map write=one and --map write=two',
  );
});
