import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { headOf, setRole, SITE_OPERATION, siteOperation, siteOperationTraits } from '../site-role.js';

export const promoteSite = defineFault({
  name: 'promote-site',
  description: 'Makes a standby cluster a primary one, by removing standby_cluster. Nothing fences the other site.',
  parameters: z.strictObject({}),
  ...SITE_OPERATION,
  traits: () => siteOperationTraits('primary'),
  prepare: async (nodes, _step, context) =>
    siteOperation(await headOf(nodes, context), () => setRole(nodes, 'primary', context)),
});
