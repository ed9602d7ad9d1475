import { TLS_USER, TLS_VARIABLES } from '../../components/tls.js';
import type { Topology } from '../../components/topology-schema.js';
import type { Layout, NodeLayout } from '../layout.js';
import { reference } from './variables.js';

type Accounts = NonNullable<NonNullable<NodeLayout['postgres']>['accounts']>;
type Login = Accounts['superuser'];
const KINDS = ['superuser', 'replication', 'rewind'] as const;

/** The accounts that the founder creates get the passwords of the stack, so that the harness knows them. */
export class TwinLogins {
  private readonly created: Accounts | undefined;

  constructor(
    private readonly ours: Topology['accounts'],
    private readonly layout: Layout,
    founder = '',
  ) {
    const nodes = [layout.nodes[founder], ...Object.values(layout.nodes)];
    this.created = nodes.find((node) => node?.postgres?.accounts)?.postgres?.accounts;
  }

  /** The harness logs in as the founder's superuser, so that one trades names with ours. */
  userOf(standIn: string): string {
    const [ours, theirs = ours] = [this.ours.superuser.user, this.created?.superuser.user];
    if (standIn === theirs) return ours;
    return standIn === ours ? theirs : standIn;
  }

  /** `postgresql.authentication`, in which null removes what the template has. */
  authenticationOf(node: string): Record<string, unknown> | undefined {
    const accounts = this.layout.nodes[node]?.postgres?.accounts ?? this.created;
    const written = (login?: Login): unknown =>
      login ? { username: this.userOf(login.user), password: this.passwordOf(login) } : null;
    return accounts && Object.fromEntries(KINDS.map((kind) => [kind, written(accounts[kind])]));
  }

  /** `restapi.authentication`; null for a node without one beside nodes that have one. */
  restLoginOf(node: string): { username: string; password: string } | null | undefined {
    const first = Object.values(this.layout.nodes).find(({ rest }) => rest?.login)?.rest?.login;
    if (!first) return undefined;
    const { login } = this.layout.nodes[node]?.rest ?? { login: first };
    if (!login) return null;
    const suffix = login.password === first.password ? '' : `-${login.password ?? 0}`;
    return {
      username: login.user === first.user ? TLS_USER : `${TLS_USER}-${login.user}`,
      password: reference(TLS_VARIABLES.restPassword) + suffix,
    };
  }

  private passwordOf({ password }: Login): string | null {
    if (password === null) return null;
    const kind = KINDS.find((one) => this.created?.[one]?.password === password);
    return reference(this.ours[kind ?? 'rewind'].passwordEnv) + (kind ? '' : `-${password}`);
  }
}
