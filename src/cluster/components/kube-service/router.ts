import { addressRouter } from '../address/router.js';
import type { Router } from '../router.js';
import { SERVICE_MODEL } from './model.js';

export const serviceRouter: Router = { ...addressRouter, name: 'kube-service', model: SERVICE_MODEL };
