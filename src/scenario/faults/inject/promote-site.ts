import { headOf, setRole, siteOperation } from '../site-role.js';
import type { Prepare } from '../fault.js';

export const preparePromoteSite: Prepare<'promote-site'> = async (nodes, _step, context) =>
  siteOperation(await headOf(nodes, context), () => setRole(nodes, 'primary', context));
