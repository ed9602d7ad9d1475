import type { RunResult } from '../../judge/run-result.js';
import { OTHER_BUGS_TITLE, otherBugs } from '../known-bugs.js';
import { markup, NOTHING, type Markup } from './escape.js';
import { panel, withCode } from './parts.js';

export function otherBugsPanel(result: RunResult): Markup {
  const items = otherBugs(result).map((text) => markup`<li>${withCode(text)}</li>`);
  return items.length === 0 ? NOTHING : panel('known-bugs', OTHER_BUGS_TITLE, markup`<ul>${items}</ul>`);
}
