import { parseStack } from '../../../scenario/file/stack-file.js';
import { renderStack } from '../write-stack.js';
import { importTexts } from './import-texts.js';

/** `listed` has the differences that are not routine. The stack file must be valid. */
export async function twinOf(texts: string | Record<string, string>) {
  const imported = await importTexts(typeof texts === 'string' ? { 'p.yml': texts } : texts);
  const text = renderStack(imported, 'import');
  await parseStack(text, 'stack.yaml');
  const listed = imported.stack.changes
    ?.filter(({ routine }) => !routine)
    .map(({ at, was, why }) => `${at} ${was} ${why}`)
    .join('\n');
  return { ...imported, text, listed };
}
