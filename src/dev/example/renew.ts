import { copyFileSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { chromium } from 'playwright-core';
import { packageRoot } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';

/**
 * Runs the README's first example, and replaces reports/example with that run and its picture.
 * Usage: `npm run tool -- example`.
 */

const EXAMPLE = join(packageRoot(), 'reports', 'example');
const MAIN = join(packageRoot(), 'dist', 'cli', 'main.js');
const QUESTION = ['run', 'leader-kill', '--config', '.', '--rto', '45s', '--rpo', '0'];
/** All but the logs. `replay` reads the first two. */
const FILES = ['history.ndjson', 'scenario.yaml', 'run.json', 'report.html', 'report.md', 'junit.xml'];
const VIEWPORT = { width: 1200, height: 900 };

const BROWSERS = [process.env['CHROMIUM'], '/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'];
const executablePath = BROWSERS.find((path) => path !== undefined && existsSync(path));
if (executablePath === undefined) throw new Error('The picture needs Chromium. Install it, or name it in CHROMIUM.');

/** A run that does not pass throws, and leaves the old example as it is. */
async function runExample(folder: string): Promise<void> {
  await execa('node', [MAIN, 'samples'], { cwd: folder });
  await execa('node', [MAIN, ...QUESTION], { cwd: join(folder, 'samples'), stdio: 'inherit' });
  const run = join(folder, 'samples/reports/leader-kill/latest');
  // A page links to the logs that are beside it when it is written.
  rmSync(join(run, 'logs'), { recursive: true });
  await execa('node', [MAIN, 'report', 'reports/leader-kill/latest'], { cwd: join(folder, 'samples') });
  rmSync(EXAMPLE, { recursive: true, force: true });
  mkdirSync(EXAMPLE, { recursive: true });
  for (const file of FILES) copyFileSync(join(run, file), join(EXAMPLE, file));
}

/** The picture ends below the section that shows where the time went. */
async function takePicture(browserPath: string): Promise<void> {
  const browser = await chromium.launch({ executablePath: browserPath, args: ['--no-sandbox', '--disable-gpu'] });
  try {
    const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light' });
    await page.goto(pathToFileURL(join(EXAMPLE, 'report.html')).href);
    const box = await page.locator('#anatomy').boundingBox();
    const clip = { x: 0, y: 0, width: VIEWPORT.width, height: box ? box.y + box.height + 8 : VIEWPORT.height };
    await page.screenshot({ path: join(EXAMPLE, 'summary.png'), fullPage: true, clip });
  } finally {
    await browser.close();
  }
}

await withTemporaryFolder(runExample);
await takePicture(executablePath);
