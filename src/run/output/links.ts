import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeWhole } from '../../core/output.js';
import { holdsCampaign } from './find-campaigns.js';

/** A page has a link only while its target exists. A user's text is escaped there, so it cannot look like one. */
const LINK = /<a href="([^"#]+)[^"]*"[^>]*>(.*?)<\/a>/gs;

/** Depth of `DIR/<scenario>/campaigns/<time>/`. */
const LEVELS = 3;

/** Writes a page of a campaign, without links to rounds that were removed. @throws as writeWhole */
export function writeLinkedPage(file: string, html: string): Promise<void> {
  return writeWhole(file, dropDeadLinks(html, dirname(file)));
}

/** Takes the links to removed rounds out of the pages of all campaigns in a folder, and changes nothing else. */
export async function unlinkRemovedRounds(folder: string, levels = LEVELS): Promise<void> {
  const page = join(folder, 'report.html');
  if (holdsCampaign(folder)) {
    const html = existsSync(page) ? await readFile(page, 'utf8') : '';
    const mended = dropDeadLinks(html, folder);
    if (mended !== html) await writeWhole(page, mended);
  } else if (levels > 0) {
    for (const entry of await readdir(folder, { withFileTypes: true }))
      if (entry.isDirectory()) await unlinkRemovedRounds(join(folder, entry.name), levels - 1);
  }
}

function dropDeadLinks(html: string, folder: string): string {
  return html.replaceAll(LINK, (link, path: string, content: string) =>
    existsSync(join(folder, decodeURIComponent(path.replaceAll('&#39;', "'")))) ? link : content,
  );
}
