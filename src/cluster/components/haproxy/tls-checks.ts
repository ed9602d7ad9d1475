import { AUTHORITY_FILE } from '../tls.js';
import {
  after,
  connectIn,
  scopeOf,
  scopeOfCheck,
  sectionsOf,
  tokensOf,
  valuesOf,
  type ConfigSection,
} from './config-file.js';
import { checkIn } from './health-check.js';
import { serversOf, type Server } from './servers.js';

/** Options of a server whose health check verifies the certificate of a stack's REST API. */
export const VERIFIED = `verify required ca-file ${AUTHORITY_FILE}`;
export const UNVERIFIED = 'verify none';

/** Whether the HTTP checks of a section use TLS, and verify the certificate (configuration manual, 5.2). */
export function checkTlsOf(
  section: ConfigSection,
  all: readonly ConfigSection[],
  server: Server | undefined = serversOf(section, all)[0],
): { verifies: boolean } | undefined {
  const scope = scopeOfCheck(section, all, server?.options ?? []);
  if (!server || checkIn(scope) === undefined) return undefined;
  const connect = connectIn(scope) ?? ['default'];
  if (!connect.includes('ssl') && !(connect.includes('default') && checksWithTls(server))) return undefined;
  return { verifies: (after(server.options, 'verify') ?? valuesOf(all, 'ssl-server-verify').at(-1)?.[0]) !== 'none' };
}

/** A check takes the TLS of the traffic, unless it goes to another port or address. */
function checksWithTls({ options }: Server): boolean {
  const said = (name: string): string | undefined => options.find((one) => one === name || one === `no-${name}`);
  if (said('check-ssl') !== undefined) return said('check-ssl') === 'check-ssl';
  return said('ssl') === 'ssl' && !options.includes('port') && !options.includes('addr');
}

/** Marks a server whose check lacks the TLS that the REST API demands, so that `withTlsChecks` keeps that mistake. */
export const PLAIN = 'no-check-ssl';

/** A haproxy.cfg in which all HTTP checks use TLS. Lines keep their numbers. `verify`: for those that had none. */
export function withTlsChecks(text: string, verify: string): string {
  const all = sectionsOf(text);
  const added = new Map<number, string>();
  for (const section of all.filter((one) => checkIn(scopeOf(one, all)) !== undefined && !checkTlsOf(one, all))) {
    if (section.lines.some(({ words }) => words[0] === 'server' && words.includes(PLAIN))) continue;
    for (const { line } of serversOf(section, all)) added.set(line, `check-ssl ${verify}`);
    for (const { number, words } of section.lines)
      if (/^(http|tcp)-check$/.test(words[0] ?? '') && words[1] === 'connect' && !words.includes('ssl'))
        added.set(number, 'ssl');
  }
  const extended = (line: string, words: string | undefined): string =>
    words === undefined ? line : `    ${[...tokensOf(line), words].join(' ')}`;
  return text
    .split('\n')
    .map((line, index) => extended(line, added.get(index + 1)))
    .join('\n');
}
