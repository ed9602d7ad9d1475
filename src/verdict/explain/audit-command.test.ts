import { expect, it } from 'vitest';
import { formatAuditCommand } from './audit-command.js';

it.each([
  [{ file: 'x' }, { config: ['my files', 'b.cfg'], set: ['ttl=20'] }, "'my files' b.cfg"],
  [{ file: 'stack.yaml' }, {}, '--stack stack.yaml'],
  [{ project: { options: "--kube shop/db --allow-faults db --context 'a b'" } }, {}, "--kube shop/db --context 'a b'"],
  [{ project: { options: '--ssh db1,db2 --ssh-config cfg --map x=y' } }, {}, '--ssh db1,db2 --ssh-config cfg'],
])('audits %j with only the options that an audit takes', (stack, options, source) => {
  const userOptions = { ...options, rtoMs: 30_000 };
  expect(formatAuditCommand({ stack, userOptions })).toBe(`patroni-chaos audit ${source} --rto 30s`);
});
