/** The identity that the answering node gives. */
export interface NodeIdentity {
  node?: string;
  inRecovery: boolean;
}

/** The names of this thread's nodes by their addresses, and by when their servers have started. */
let byAddress: Readonly<Record<string, string>> = {};
const byStart = new Map<string, string>();

/** Names the nodes that do not know their name: those of a cluster that is not ours. */
export function nameNodes(addresses: Readonly<Record<string, string>> = {}): void {
  byAddress = addresses;
  byStart.clear();
}

/** Called with what a node has said of itself on a session that leads to no other one. */
export function learnName(said: string | null | undefined, name: string): void {
  const start = said?.split(' ')[1];
  if (start !== undefined) byStart.set(start, name);
}

/**
 * The name of a node from what it said of itself (tables.ts, IDENTITY): its name, or its address and when its server
 * started. Behind a pooler on the same host the address is the loopback's, and the start tells. Undefined where neither
 * is known: in the place of a name they would look like a further node.
 */
export function nameOfNode(said: string | null | undefined): string | undefined {
  if (!said) return undefined;
  if (!said.includes(' ')) return said;
  const [address = '', start = ''] = said.split(' ');
  return byStart.get(start) ?? byAddress[address];
}

/**
 * Builds the identity from the first columns of every workload statement, as the server sends them (tables.ts,
 * IDENTITY).
 */
export function nodeIdentity(said: string | null | undefined, inRecovery: string | null | undefined): NodeIdentity {
  const node = nameOfNode(said);
  return { ...(node === undefined ? {} : { node }), inRecovery: inRecovery === 't' };
}
