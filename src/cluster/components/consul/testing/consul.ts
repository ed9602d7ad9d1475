import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { StackNode } from '../../cluster.js';
import { CONSUL_HTTP_PORT } from '../client.js';

interface Stored {
  value: string;
  created: number;
  modified: number;
}

/** The data of a Consul cluster, and its HTTP API: several servers may show the same data. */
export class FakeConsul {
  /** The index of the newest change. */
  index = 10;
  /** Without a leader, every read is answered with an error. */
  hasLeader = true;
  /** With ACLs: the prefix of the keys that each token may read. The anonymous token is ''. */
  acls: Record<string, string> | undefined;
  services = ['consul'];
  /** The paths that were asked for. */
  readonly asked: string[] = [];
  private readonly keys = new Map<string, Stored>();
  private readonly blocked = new Set<() => void>();
  private readonly servers: Server[] = [];

  put(key: string, value: string): void {
    this.index += 1;
    this.keys.set(key, { value, created: this.keys.get(key)?.created ?? this.index, modified: this.index });
    this.wake();
  }

  delete(key: string): void {
    this.index += 1;
    this.keys.delete(key);
    this.wake();
  }

  /** Makes changes that no reader sees one by one. */
  atOnce(changes: () => void): void {
    const blocked = [...this.blocked];
    this.blocked.clear();
    changes();
    for (const answer of blocked) answer();
  }

  /** Starts a server; returns the node that it is. */
  async server(name: string, isLeader = false): Promise<StackNode> {
    const server = createServer((request, response) => this.answer(request, response, isLeader));
    this.servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, container: 8500 };
    return {
      name,
      role: 'consul',
      ref: { via: 'docker', id: name },
      ip: '10.0.0.2',
      ports: new Map([[CONSUL_HTTP_PORT, endpoint]]),
    };
  }

  close(): void {
    this.wake();
    for (const server of this.servers) {
      server.close();
      server.closeAllConnections();
    }
  }

  private wake(): void {
    for (const answer of this.blocked) answer();
    this.blocked.clear();
  }

  private answer({ url: path = '', headers }: IncomingMessage, response: ServerResponse, isLeader: boolean): void {
    this.asked.push(path);
    const readable = this.acls ? this.acls[headers.authorization?.replace('Bearer ', '') ?? ''] : '';
    const isReadable = (key: string): boolean => readable !== undefined && key.startsWith(readable);
    const self = { Config: { Version: '1.8.7' }, Stats: { consul: { leader: String(isLeader), server: 'true' } } };
    const answers: Record<string, [status: number, body: unknown]> = {
      '/v1/agent/self': this.acls ? [403, 'Permission denied'] : [200, self],
      '/v1/acl/replication': this.acls ? [200, { Enabled: false }] : [401, 'ACL support disabled'],
      '/v1/status/leader': [200, '192.0.2.1:8300'],
      '/v1/catalog/services': [200, Object.fromEntries(this.services.map((name) => [name, []]))],
      '/v1/kv/?keys': [200, [...this.keys.keys()].filter(isReadable)],
    };
    const answer = answers[path];
    if (answer) {
      response.writeHead(answer[0]).end(JSON.stringify(answer[1]));
      return;
    }
    const { pathname, searchParams } = new URL(path, 'http://consul');
    const read = () => this.list(pathname.replace('/v1/kv/', ''), isReadable, response);
    if (!this.hasLeader || Number(searchParams.get('index') ?? 0) !== this.index) {
      read();
      return;
    }
    const once = () => {
      clearTimeout(timer);
      this.blocked.delete(once);
      read();
    };
    const timer = setTimeout(once, Number.parseInt(searchParams.get('wait') ?? '0', 10));
    this.blocked.add(once);
  }

  private list(prefix: string, isReadable: (key: string) => boolean, response: ServerResponse): void {
    if (!this.hasLeader) {
      response.writeHead(500).end('No cluster leader');
      return;
    }
    const found = [...this.keys].filter(([key]) => key.startsWith(prefix) && isReadable(key));
    response.writeHead(found.length === 0 ? 404 : 200, { 'X-Consul-Index': this.index });
    const rows = found.map(([key, { value, created, modified }]) => ({
      Key: key,
      Value: Buffer.from(value).toString('base64'),
      CreateIndex: created,
      ModifyIndex: modified,
    }));
    response.end(found.length === 0 ? '' : JSON.stringify(rows));
  }
}
