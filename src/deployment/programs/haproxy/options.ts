import type { Reason } from '../../../cluster/source/section.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { unquoted } from '../../../cluster/components/haproxy/config-file.js';
import { ADDRESS, BALANCER, CERTIFICATE, leaveOut, OWN, ROUTE, SECRET, SIZING } from './rules.js';

const oneOf = (names: string) => new RegExp(`^(${names.replaceAll(' ', '|')})$`);
const AGENT = leaveOut('the stack has no agent, so only the health check decides');

/**
 * Options of `bind`, `server`, `http-check` and `stick-table` (configuration manual, 4.2 and 5), each with the number
 * of words that follow it. The first row that matches holds.
 */
const LEFT_OUT: readonly [names: RegExp, values: number, reason: Reason][] = [
  [oneOf('(no-)?(ssl check-ssl ssl-reuse strict-sni tls-tickets renegotiate (check-)?sni-auto)'), 0, CERTIFICATE],
  [oneOf('(force no)-(ssl tls)v\\d+ no-(alpn ca-names verifyhost) allow-0rtt'), 0, CERTIFICATE],
  [oneOf('generate-certificates prefer-client-ciphers'), 0, CERTIFICATE],
  [oneOf('verify verifyhost ca-\\S+ crt crt-\\S+ default-crt crl-file (check-)?(sni alpn) npn'), 1, CERTIFICATE],
  [oneOf('ciphers ciphersuites ssl-m..-ver curves ecdhe ech ktls (client-)?sigalgs tls-ticket-keys'), 1, CERTIFICATE],
  [oneOf('agent-check'), 0, AGENT],
  [oneOf('agent-\\S+'), 1, AGENT],
  [oneOf('addr redir resolvers resolve-\\S+ init-addr set-proxy-v2-\\S+'), 1, ADDRESS],
  [oneOf('source usesrc interface namespace socks4'), 1, ROUTE],
  [oneOf('(check-)?via-socks4 v6only'), 0, ROUTE],
  [oneOf('peers'), 1, leaveOut("the twin's proxies share no table")],
  [oneOf('accept-netscaler-cip'), 1, BALANCER],
  [oneOf('accept-proxy'), 0, BALANCER],
  [oneOf('transparent v4v6'), 0, ADDRESS],
  [oneOf('cookie id'), 1, OWN],
  [oneOf('process'), 1, SIZING],
  [oneOf('healthcheck'), 1, { why: 'changed: its check is in the section of the server', kind: 'equivalent' }],
  [oneOf('tcp-md5sig body body-lf comment'), 1, SECRET],
  [oneOf('hdr'), 2, SECRET],
];

/**
 * The options without those that have no place in a stack. The changes name these, but not their values.
 * `ownReasons` has the options that mean something else on this line.
 */
export function keptOptions(
  options: readonly string[],
  checkPort: number,
  ownReasons: Readonly<Record<string, Reason | false>>,
): { kept: string[]; changes: Omit<Change, 'at'>[] } {
  const kept: string[] = [];
  const names = new Map<Reason, string[]>();
  for (let index = 0; index < options.length; index += 1) {
    const option = unquoted(options[index] ?? '');
    const [, values = 0, usual] = LEFT_OUT.find(([pattern]) => pattern.test(option)) ?? [];
    const reason = new Map(Object.entries(ownReasons)).get(option.replace(/(?<=^send-proxy).*/, '')) || usual;
    if (reason) {
      names.set(reason, [...(names.get(reason) ?? []), option]);
      index += values;
    } else if (option === 'port') {
      index += 1;
      kept.push(option, String(checkPort));
      if (options[index] !== String(checkPort))
        names.set({ why: `changed: the check goes to port ${checkPort}`, kind: 'stand-in' }, [
          `port ${options[index]}`,
        ]);
    } else if (option === 'name' || option === 'track') {
      // Their values are the user's names, which may look like an option.
      kept.push(...options.slice(index, index + 2));
      index += 1;
    } else kept.push(options[index] ?? '');
  }
  return { kept, changes: [...names].map(([reason, all]) => ({ was: all.join(', '), ...reason })) };
}
