import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';

it('raises the priority of the process, and leaves that of its session alone', async ({ skip }) => {
  skip(!existsSync('/proc/self/autogroup'), 'this kernel has no autogroups');
  const { stderr } = await execa('nice', ['-n', '-39', 'true']);
  skip(stderr !== '', 'this user may not raise a priority');
  const script = `
    const { raiseOwnPriority } = await import('${new URL('priority.ts', import.meta.url).href}');
    raiseOwnPriority();
    process.stdout.write(os.getPriority() + ' ' + fs.readFileSync('/proc/self/autogroup'));`;
  const args = ['--import', 'tsx', '--input-type=module', '-e', script];
  const { stdout } = await execa(process.execPath, args, { detached: true });
  expect(stdout).toMatch(/^-10 \/autogroup-\d+ nice 0$/);
});
