import { expect, it } from 'vitest';
import { UsageError } from '../../../core/errors.js';
import { rewriteAlone, WRITES } from '../../sources/testing/proxies.js';
import { Members } from '../../members.js';
import { Network } from '../../network.js';
import { planHaproxy } from './plan.js';
import { parseHaproxyFiles } from './source.js';

import * as fc from 'fast-check';

/** The places where HAProxy's configuration manual takes an address. */
const GLOBAL = [
  'log HOST:514 local0',
  'log tcp@HOST:514 local1',
  'stats socket HOST:99',
  'ocsp-update.httpproxy HOST:80',
  'setenv A HOST',
];
const OPTIONS = [
  'addr HOST',
  '"addr" HOST',
  'agent-check agent-addr HOST',
  'socks4 HOST:1080 check-via-socks4',
  'source HOST usesrc HOST',
  'init-addr last,HOST',
  'redir http://HOST',
  'resolve-net HOST',
  'sni str(HOST)',
];
const LINES = [
  'bind HOST:7000',
  'log HOST local0',
  'source HOST',
  'dispatch HOST:1',
  'http-check connect addr HOST',
  'tcp-check connect addr HOST',
  'http-check send hdr Host HOST',
  'option httpchk GET http://HOST/primary',
  'tcp-request content set-dst str(HOST)',
  'http-request set-dst str(HOST)',
  'tcp-request content do-resolve(txn.a,dns) str(HOST)',
  'acl a src HOST',
  'tcp-request connection reject unless { src HOST }',
  'email-alert myhostname HOST',
  'errorloc 503 http://HOST',
  'server more HOST:5432',
  'server-template t 2 HOST:5432',
  '# HOST',
];
const SECTIONS = [
  'resolvers dns\nnameserver a HOST:53',
  'peers p\npeer a HOST:1',
  'mailers m\nmailer a HOST:25',
  'ring r\nserver a HOST:514',
  'log-forward f\nlog HOST local0',
  'program p\ncommand nc HOST',
  'acme a\ndirectory https://HOST',
  'backend b\nserver-template w 2 HOST:80 check',
  'frontend f\nbind :80\ndefault_backend c\nbackend c\nserver w HOST:80',
];

function rewritten(text: string, variables: Record<string, string> = {}): string {
  const source = parseHaproxyFiles([{ path: 'h.cfg', text }], variables);
  const plan = planHaproxy(source, {
    members: new Members(),
    isComplete: false,
    network: new Network(),
    poolers: [],
  });
  return rewriteAlone({ source, plan, ports: { clients: () => 5432, rest: 8008, postgres: 5432 } }).text;
}

it('keeps no address of the user, wherever it stands, and keeps the options around it', async () => {
  const file = fc.record({
    global: fc.shuffledSubarray(GLOBAL),
    options: fc.shuffledSubarray(OPTIONS).map((some) => some.join(' ')),
    lines: fc.shuffledSubarray(LINES),
    sections: fc.shuffledSubarray(SECTIONS),
    host: fc.constantFrom('192.0.2.7', '2001:db8::7', 'far.example', 'faraway'),
    isVariable: fc.boolean(),
    space: fc.constantFrom(' ', '\t', '\u00a0'),
  });
  const property = fc.property(file, ({ global, options, lines, sections, host, isVariable, space }) => {
    const writes = WRITES.replaceAll('8008', `8008 ${options} fall 7`);
    const all = ['global', ...global, 'defaults', `default-server ${options} rise 5`, writes, ...lines, ...sections];
    const written = all
      .join('\n')
      .replaceAll('HOST', isVariable ? '"${H}"' : host)
      .replaceAll(' ', space);
    const text = rewritten(written, { H: host });
    expect(text).not.toContain(host);
    expect(text).toContain('default-server rise 5\n');
    expect(text).toContain('server patroni2 patroni2:5432 check port 8008 fall 7 resolvers docker');
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

it('imports a damaged file or refuses it at a line', async () => {
  const property = fc.property(fc.nat(WRITES.length), fc.nat(20), fc.string(), (at, length, inserted) => {
    let text: string;
    try {
      text = rewritten(WRITES.slice(0, at) + inserted + WRITES.slice(at + length));
    } catch (error) {
      return error instanceof UsageError && /^h\.cfg:\d+:/.test(error.message);
    }
    return text.includes('server patroni1 patroni1:5432');
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
