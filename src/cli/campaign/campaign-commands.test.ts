import { Command } from 'commander';
import { expect, it } from 'vitest';
import { addCampaignCommands } from './campaign-commands.js';

const parse = (...words: string[]) => {
  const cli = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  addCampaignCommands(cli, () => () => Promise.resolve());
  return cli.parseAsync(['campaign', 'leader-kill', '--compose', 'shop.yml', ...words], { from: 'user' });
};

it.each([
  ['--workers', '2'],
  ['--queue', 'postgres://queue/rounds'],
  ['--matrix', 'ttl=20,30'],
  ['--profile', 'fast'],
  ['--stack', 'mine.yaml'],
])('on a compose project there is no %s', async (...words) => {
  await expect(parse(...words)).rejects.toThrow(
    new RegExp(`'--compose <file>' cannot be used with option '${words[0]}`),
  );
});

it('rounds on a compose project need no other option', async () => {
  await expect(parse('--allow-faults', '--runs', '3')).resolves.toBeDefined();
});
