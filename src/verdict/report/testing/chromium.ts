import { existsSync } from 'node:fs';
import { chromium, type Browser } from 'playwright-core';

/** Debian's chromium, or the one that CHROMIUM names. Nothing is downloaded. */
const PLACES = [process.env['CHROMIUM'], '/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'];
const executablePath = PLACES.find((path) => path !== undefined && existsSync(path));

/** Whether tests have to do without a browser. It says so, since a skipped test is easily missed. */
export function lacksChromium(): boolean {
  if (executablePath !== undefined) return false;
  process.stderr.write('tests of pages skipped: no chromium (apt-get install chromium, or name one in CHROMIUM)\n');
  return true;
}

export function launchChromium(): Promise<Browser> {
  const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking'];
  return chromium.launch({ executablePath: executablePath ?? '', args });
}
