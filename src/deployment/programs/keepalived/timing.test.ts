import { expect, it } from 'vitest';
import { readKeepalived } from '../../../cluster/components/keepalived/config-file.js';
import type { ClientPath } from '../../../cluster/topology/programs/way.js';
import type { Instance } from '../../deployment.js';
import type { KeepalivedConfig } from './load.js';
import { predictAddressTimes } from './timing.js';

const WAY = { atAddress: 'postgres' } as ClientPath;

it.each([
  ['', 15_500],
  ['version 2', 15_500],
  ['version 3', 17_500],
])('with advert_int 5 and "%s", a backup takes the address after %i ms', (line, expectedMs) => {
  const config = readKeepalived(`vrrp_instance vip {\npriority 128\nadvert_int 5\n${line}\n}`);
  const host = { host: { value: 'db1' }, config } as Instance<KeepalivedConfig>;
  expect(predictAddressTimes([host], WAY)?.leaveMs).toBe(expectedMs);
});
