import { expect, it } from 'vitest';
import { PROJECT } from '../../targets/compose/testing/description.js';
import { buildScenario } from '../../targets/ssh/testing/staging.js';
import { data } from './data.js';

it.each([{ data: '1GB' }, { walToReplay: '1GB' }, { extensions: ['postgis'] }, { locales: ['de_DE.UTF-8'] }])(
  "puts no %j into a user's project",
  async (stack) => {
    const scenario = buildScenario([], { stack: { ...stack, project: PROJECT } });
    await expect(data({ options: { scenario } } as never).beforeStack?.()).rejects.toThrow('not done to the project');
  },
);
