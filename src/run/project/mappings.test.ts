import { expect, it } from 'vitest';
import { findDcsMembers } from '../../targets/compose/dcs-members.js';
import { parseMap } from '../../targets/compose/map-option.js';
import { findMembers } from '../../targets/compose/members.js';
import { container, ENGINE } from '../../targets/compose/testing/project.js';
import { usualPorts } from '../../targets/compose/usual-ports.js';
import { namePods } from './pods-project.js';

const usual = await usualPorts();

it('waits for a mapped member that does not run', async () => {
  const { silent } = await findMembers(ENGINE, [], { map: parseMap(['patroni=db-a']), usual });
  expect(silent).toEqual(['db-a (it does not run)']);
});

it('does not go on without a mapped member of the DCS', async () => {
  const running = [{ container: container('kv'), programs: new Map() }];
  const search = { map: parseMap(['etcd=kv']), cluster: { scope: 'demo' }, usual };
  await expect(findDcsMembers(ENGINE, running, search)).rejects.toThrow('in --map etcd=kv, got none');
});

it('refuses a second Service for writes', () => {
  expect(() => namePods({ kube: 'a/b', map: ['write=one', 'write=two'] })).toThrow(
    'expected one Service to write through, got --map write=one and --map write=two',
  );
});
