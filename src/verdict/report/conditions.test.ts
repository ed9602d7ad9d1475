import { expect, it } from 'vitest';
import { renderHtml, renderMarkdown } from './run-document.js';
import { renderSummary } from './summary.js';
import { exampleRun } from './testing/example.js';

it.each([renderHtml, renderMarkdown, renderSummary])('%o lists the conditions, if the run has any', (render) => {
  const { result, events } = exampleRun();
  const options = { width: 80, color: false, runDir: 'run', reproduce: 'again' };
  const conditions = [{ name: 'warm', text: 'Caches were warm.' }];
  expect(render({ ...result, conditions }, events, options)).toMatch(/How this test differs.*Caches were warm/s);
  expect(render(result, events, options)).not.toContain('How this test differs');
});
