import { isIP } from 'node:net';
import type { FileLine } from '../../../core/user-text.js';
import type { KeepalivedIp, Written } from '../vip/virtual-ip.js';

/** A line of keywords, with the lines of its block. */
interface Statement extends Omit<FileLine, 'text'> {
  words: string[];
  block: Statement[];
}

/** The lines that stand for other files: `include`, and its stricter forms such as `includem`. */
export const KEEPALIVED_INCLUDE = /^\s*include[rmwba]?\s+"?([^\s"#!]+)/;

/** The addresses of all VRRP instances in the lines of a keepalived.conf and its includes. Source: keepalived.conf(5). */
export function parseKeepalived(lines: readonly FileLine[]): KeepalivedIp[] {
  const root = statementsOf(lines);
  const named = (block: readonly Statement[], keyword: RegExp): Statement[] =>
    block.filter(({ words }) => keyword.test(words[0] ?? ''));
  const inBlocks = (block: readonly Statement[], keyword: RegExp): Statement[] =>
    named(block, keyword).flatMap((one) => one.block);
  const written = ({ path, line }: Statement, value = ''): Written => ({ value, path, line });
  return named(root, /^vrrp_instance$/).flatMap(({ words: [, name], block }) => {
    const groups = named(root, /^vrrp_sync_group$/).filter((group) =>
      inBlocks(group.block, /^group$/).some(({ words }) => words.includes(name ?? '')),
    );
    const tracked = inBlocks([...block, ...groups.flatMap((one) => one.block)], /^track_(script|process|file)$/);
    const id = named(block, /^virtual_router_id$/).at(-1);
    const instance = {
      routerId: id && written(id, id.words[1]),
      tracks: tracked.flatMap(({ words }) => words[0] ?? []),
    };
    return inBlocks(block, /^virtual_ipaddress(_excluded)?$/)
      .map((one) => written(one, one.words[0]?.split('/')[0]))
      .filter(({ value }) => isIP(value) !== 0)
      .map((address): KeepalivedIp => ({ program: 'keepalived', address, ...instance }));
  });
}

/** A line for one host only (`@name`) counts too, since the host is not known. */
function statementsOf(lines: readonly FileLine[]): Statement[] {
  const root: Statement[] = [];
  const open = [root];
  const parameters = new Map<string, string>();
  for (const { text: whole, path, line } of lines) {
    const text = whole.replace(/^\s*@\S+/, '');
    const [, name, value = ''] = /^\s*\$(\w+)=(.*)/.exec(text) ?? [];
    const fill = (from: string): string =>
      from.replaceAll(/\$\{?(\w+)\}?/g, (all, one: string) => parameters.get(one) ?? all).slice(0, 1024);
    if (name !== undefined) parameters.set(name, fill(value));
    let current: Statement | undefined;
    for (const word of (name === undefined && fill(text).match(/"[^"]*"|[#!].*|[{}]|[^\s"#!{}]+/g)) || []) {
      const block = open.at(-1) ?? root;
      if (/^[#!]/.test(word)) break;
      if (word === '{') open.push(block.at(-1)?.block ?? []);
      else if (word === '}') open.pop();
      else if (current) current.words.push(word.replaceAll('"', ''));
      else block.push((current = { words: [word.replaceAll('"', '')], block: [], path, line }));
      if (word === '{' || word === '}') current = undefined;
    }
  }
  return root;
}
