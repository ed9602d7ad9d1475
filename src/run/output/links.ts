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

/** The start of a page, with the link to its index if it has one. */
const TOP = /<body><main>\n(?:<nav>.*<\/nav>\n)?/;

/** Gives the page of a run or a campaign a link to the index in `folder`. `path` leads from there to the run. */
export async function linkToIndex(folder: string, path: string): Promise<void> {
  // The index of another folder is not published with this run.
  if (path === '' || path.startsWith('..')) return;
  const page = join(folder, path, 'report.html');
  const html = await readFile(page, 'utf8');
  const link = `<nav><a href="${path.replaceAll(/[^/]+/g, '..')}/index.html">All runs</a></nav>`;
  const linked = html.replace(TOP, `<body><main>\n${link}\n`);
  if (linked !== html) await writeWhole(page, linked);
}

function dropDeadLinks(html: string, folder: string): string {
  return html.replaceAll(LINK, (link, path: string, content: string) =>
    existsSync(join(folder, decodeURIComponent(path.replaceAll('&#39;', "'")))) ? link : content,
  );
}
