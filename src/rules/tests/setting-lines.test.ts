import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readInput } from '../../deployment/input/input.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { formQuestion } from '../question/question.js';
import { listSettingLines } from '../question/setting-lines.js';
import { writeCluster } from '../testing/sample.js';

it("names the user's lines of a setting, unless no file has it or an option overrules them", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'setting-lines-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const input = await readInput(writeCluster(folder, {}));
  const { scenario } = await loadScenarioFile(await findScenario('leader-kill'));
  const question = await formQuestion(scenario, input);
  const lines = listSettingLines(question);
  const readLine = (place: string): string | undefined => {
    const [file = '', line] = place.split(':');
    return readFileSync(file, 'utf8').split('\n')[Number(line) - 1]?.trim();
  };
  expect(new Set(lines['retry_timeout']?.map(readLine))).toEqual(new Set(['retry_timeout: 9']));
  expect(lines).not.toHaveProperty('member_slots_ttl');
  const stack = { ...input.stack, settings: { ...input.stack.settings, retryTimeout: 4 } };
  expect(listSettingLines({ ...question, input: { ...input, stack } })).not.toHaveProperty('retry_timeout');
});
