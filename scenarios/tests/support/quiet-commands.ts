import { aroundEach, beforeEach, vi } from 'vitest';
import { SIGNALS } from '../../../src/cli/interrupt.js';
import { forgetSecrets } from '../../../src/core/secrets/mask.js';

// The secrets of one test must not be hidden in the next.
beforeEach(forgetSecrets);

// A command or a fixture that a unit test uses prints its progress. That is shown only if the test fails.
aroundEach(async (runTest, { task }) => {
  const printed: string[] = [];
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    printed.push(String(text));
    return true;
  });
  await runTest();
  write.mockRestore();
  if (task.result?.state === 'fail' && !task.fails) process.stdout.write(printed.join(''));
});

// It also keeps its signal handlers, which would answer the SIGTERM with which vitest ends its worker.
beforeEach(() => {
  const before = SIGNALS.flatMap((name) => process.listeners(name));
  return () => {
    for (const name of SIGNALS) {
      const added = process.listeners(name).filter((listener) => !before.includes(listener));
      for (const listener of added) process.off(name, listener);
    }
  };
});
