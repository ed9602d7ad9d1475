import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { logReader } from './read-log.js';

it('gives each whole line since the time once, wherever the writer has stopped', () =>
  withTemporaryFolder(async (folder) => {
    const file = join(folder, 'a.log');
    const newLines = logReader(file, Date.parse('2026-01-01T00:00:01Z'));
    const lines: string[] = [];
    for (const byte of Buffer.from(
      '2026-01-01T00:00:00.9Z old\n2026-01-01T00:00:01.1Z né w\n2026-01-01T00:00:02Z cut',
    )) {
      await appendFile(file, Buffer.of(byte));
      lines.push(...(await newLines()));
    }
    expect(lines).toEqual(['né w']);
  }));
