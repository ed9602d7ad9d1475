import type { FileLine } from '../../../core/user-text.js';
import type { Instance } from '../../deployment.js';
import type { Hosts } from '../../hosts.js';
import type { Program } from '../../../cluster/topology/programs/program.js';
import { printProgram, SECRET_NAME } from '../vip/context.js';
import { hostLineKind, isOfHost } from '../../../cluster/components/keepalived/host-lines.js';
import { ancestorsOf, NAMED_BLOCK, type Statement } from '../../../cluster/components/keepalived/statements.js';
import type { KeepalivedConfig } from './load.js';

const INTERFACE = 'eth0';
const USUAL_GROUP = '224.0.0.18';
const KEYWORD = /^[A-Z]?[a-z][a-z_-]{0,39}(?:[346][a-z_]*2?)?$/;
const PLAIN_VALUE =
  /^([+-]?\d{1,9}([.,]\d{1,6})?(ms|s)?|\+|master|backup|pass|ah|true|false|on|off|yes|no|weight|(no)?reverse|dev|label|brd|broadcast|scope|global|link|host|no_track|noprefixroute|(min|max)_ttl|initial|partial|mtu|advert|all|never|allow_if_changes|input|output|preferred_lft|forever)$/i;
/** What the deployment has put in place of the user's words. */
const RESOLVED = /^([a-z]+\d+\.twin(\/\d+)?|127\.0\.0\.1|check\d+|[{}])$/;
const VALUE_AFTER = new Map(Object.entries({ dev: INTERFACE, label: `${INTERFACE}:1`, brd: '+', broadcast: '+' }));

/** Prints the twin's keepalived.conf. Each word that could be a secret or a host's name gets a stand-in. */
export function translateKeepalived(
  { host: { value: host }, config }: Instance<KeepalivedConfig>,
  hosts: Hosts,
): Program {
  const lines: FileLine[] = [];
  for (const statement of config.statements.filter((one) => !isOfHost(one))) {
    const { keyword, path, line } = statement;
    const indent = '  '.repeat(Math.max(0, ancestorsOf(statement).length - (keyword === '}' ? 2 : 1)));
    const last = lines.at(-1);
    if (keyword === '{' && last && !/[{}]$/.test(last.text)) last.text += ' {';
    else lines.push({ path, line, text: indent + maskStatement(statement, host, hosts).join(' ') });
  }
  // No drill may fail on an assumed release, so the twin's own check stands for one that would.
  const checks = [...config.checks].flatMap(([key, { check, role }]) =>
    check && !role?.restsOn ? [[key, check] as const] : [],
  );
  return {
    ...printProgram({ program: 'keepalived', host }, lines, hosts),
    ...(checks.length > 0 && { checks: Object.fromEntries(checks) }),
  };
}

function maskStatement(statement: Statement, host: string, hosts: Hosts): string[] {
  const { keyword, values, parent } = statement;
  const block = parent?.keyword ?? '';
  if (/^[{}]$/.test(keyword) || /^(virtual_ipaddress|unicast_peer)/.test(block))
    return maskWords([keyword, ...values], hosts);
  if (block === 'track_interface') return [keyword === 'lo' ? keyword : INTERFACE, ...maskWords(values, hosts)];
  if (block === 'group') return [keyword, ...values].map((one) => maskName(one, hosts));
  if (parent?.parent && block.startsWith('track_')) return [maskName(keyword, hosts), ...maskWords(values, hosts)];
  const masked = maskValues(statement, host, hosts);
  const isKeyword = KEYWORD.test(keyword) && (block !== 'authentication' || /auth|pass|type/.test(keyword));
  return [...(isKeyword ? [keyword] : maskWords([keyword], hosts)), ...masked];
}

function maskValues({ keyword, values, parent }: Statement, host: string, hosts: Hosts): string[] {
  const [first] = values;
  if (first === undefined) return [];
  if (NAMED_BLOCK.test(keyword)) return values.map((one) => maskName(one, hosts));
  if (/^(default_)?interface$/.test(keyword)) return [first === 'lo' ? first : INTERFACE];
  if (keyword === 'router_id') return [host];
  if (/^(script_)?user$/.test(keyword)) return ['root'];
  // keepalived cuts a password at eight characters.
  if (SECRET_NAME.test(keyword) || (parent?.keyword === 'authentication' && !/type/.test(keyword)))
    return [`secret${hosts.numberOf('secret', first.slice(0, 8))}`];
  if (/mcast_(group|dst_ip)/.test(keyword))
    return [first === USUAL_GROUP ? first : `224.0.0.${100 + hosts.numberOf('group', first)}`];
  return maskWords(values, hosts);
}

function maskWords(words: readonly string[], hosts: Hosts): string[] {
  return words.map(
    (word, index) =>
      VALUE_AFTER.get(words[index - 1] ?? '') ??
      (PLAIN_VALUE.test(word) || RESOLVED.test(word) ? word : `word${hosts.numberOf('word', word)}`),
  );
}

function maskName(name: string, hosts: Hosts): string {
  const isPlain = /^[A-Za-z][\w-]{0,39}$/.test(name) && !/(\d+[_-]){3}\d|^(script|process|file|weight)$/.test(name);
  return isPlain && !hostLineKind(name) ? name : `name${hosts.numberOf('name', name)}`;
}
