import { execute, type Remote } from './remote.js';

/** One end of a TCP socket. The address of all interfaces is `*`. */
export interface SocketEnd {
  address: string;
  port: number;
}

/** The column `st` of an open connection. */
const ESTABLISHED = '01';

/** Returns the open TCP connections of a node. It reads the kernel's table, since a node may lack `ss`. */
export async function listConnections(remote: Remote): Promise<{ local: SocketEnd; peer: SocketEnd }[]> {
  const table = await execute(remote, ['sh', '-c', 'cat /proc/net/tcp*']);
  return table.split('\n').flatMap((line) => {
    const [, local = '', peer = '', state] = line.trim().split(/\s+/);
    return state === ESTABLISHED ? { local: parseSocketEnd(local), peer: parseSocketEnd(peer) } : [];
  });
}

/** `0100007F:1F48` of /proc/net/tcp. Each 32 bits of the address are in the host's order, taken as little-endian. */
export function parseSocketEnd(text: string): SocketEnd {
  const [hex = '', port = ''] = text.split(':');
  const bytes = Buffer.from(hex, 'hex').swap32();
  const isMapped = bytes.toString('hex').startsWith('00000000000000000000ffff');
  const v6 = (): string =>
    new URL(`http://[${bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:')}]`).hostname.slice(1, -1);
  const address = /^0+$/.test(hex) ? '*' : bytes.length === 4 || isMapped ? bytes.subarray(-4).join('.') : v6();
  return { address, port: Number.parseInt(port, 16) };
}
