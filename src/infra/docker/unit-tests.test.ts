import { expect, it } from 'vitest';
import { connectEngine } from './engine.js';

it('a unit test reaches no engine', async () => {
  await expect(connectEngine()).rejects.toMatchObject({
    code: 'ENGINE_UNREACHABLE',
    message: expect.stringContaining('no-engine.sock') as string,
  });
});
