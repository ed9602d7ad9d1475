import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { BOUND, dataRow, message, PARSED, READY } from '../../../scenario/workload/testing/scripted-server.js';
import type { Access } from '../logins.js';

export const SUPERUSER: Access = { user: 'postgres', password: 'secret', database: 'postgres', needsTls: false };
/** That of the superuser's stored password on the members. */
export const SALT = 'c2FsdA==';

export interface Behaviour {
  /** As a pooler that knows no superuser. */
  refuses?: string;
  /** It asks for the password in plain text, or begins SCRAM with this salt. */
  asks?: 'password' | { salt: string };
  /** The database behind any name, as a pooler may have it. */
  database?: string;
  /** Called with all that a client sends. */
  hears?: (text: string) => void;
  onSession?: () => void;
  /** It ends each connection at once. */
  isClosed?: true;
}

const authentication = (kind: number, text = ''): Buffer => message('R', Buffer.from([0, 0, 0, kind]), text);

/** Columns whose names begin with `i` are of PostgreSQL's type boolean, the others text. */
function rowOf(row: Record<string, string | null>): Buffer {
  const columns = Object.keys(row).map((name) => {
    const facts = Buffer.alloc(18);
    facts.writeInt32BE(name.startsWith('i') ? 16 : 25, 6);
    return Buffer.concat([Buffer.from(`${name}\0`), facts]);
  });
  const description = message('T', Buffer.from([0, columns.length]), ...columns);
  return Buffer.concat([description, dataRow(...Object.values(row)), message('C', 'SELECT 1\0'), READY]);
}

function serve(socket: Socket, server: string, { refuses, asks, database: real, hears, onSession }: Behaviour): void {
  let [user, database] = ['', ''];
  const welcome = Buffer.concat([authentication(0), READY]);
  const answerTo = (text: string): Buffer | string => {
    if (text.length === 8 && text.startsWith('\0')) return 'N';
    if (text.startsWith('\0')) {
      [user = '', database = ''] = ['user', 'database'].map((key) => new RegExp(`${key}\0(\\w+)`).exec(text)?.[1]);
      if (user === refuses) return message('E', 'SFATAL\0C08P01\0Mno such user\0\0');
      if (asks) return asks === 'password' ? authentication(3) : authentication(10, 'SCRAM-SHA-256\0\0');
      return welcome;
    }
    if (text.includes('SCRAM-SHA-256\0') && typeof asks === 'object')
      return authentication(11, `r=${/r=([^,]+)/.exec(text)?.[1]}x,s=${asks.salt},i=1`);
    // The mock cannot sign, so it ends SCRAM early. pg takes that.
    if (text.startsWith('p')) return welcome;
    if (text.includes('pg_authid'))
      return Buffer.concat([PARSED, BOUND, rowOf({ isSuperuser: text.includes('postgres') ? 't' : 'f', salt: SALT })]);
    if (!text.startsWith('Q')) return '';
    onSession?.();
    const inRecovery = server.endsWith('1') ? 'f' : 't';
    return rowOf({ inRecovery, isSuperuser: 't', server, role: user, database: real ?? database });
  };
  socket.on('data', (data: Buffer) => {
    hears?.(data.toString('latin1'));
    socket.write(answerTo(data.toString('latin1')));
  });
}

/** A port without TLS that leads to the PostgreSQL of that name. Those whose names end in 1 are primaries. */
export async function portTo(server: string, behaviour: Behaviour = {}): Promise<number> {
  const listener = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => undefined);
    if (behaviour.isClosed) socket.destroy();
    else serve(socket, server, behaviour);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void listener.close());
  return (listener.address() as AddressInfo).port;
}

export function members(): Promise<StackNode[]> {
  const nodes = ['db1', 'db2', 'db3'].map(async (name): Promise<StackNode> => {
    const ports = new Map([['postgres', { host: '127.0.0.1', port: await portTo(name), container: 5432 }]]);
    return { name, role: 'patroni', ref: { via: 'docker', id: name }, ip: '', ports };
  });
  return Promise.all(nodes);
}
