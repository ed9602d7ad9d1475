import type { StackNode } from '../../cluster/components/cluster.js';
import { DEFAULT_LOGIN_RETRY_MS } from '../../cluster/components/pgbouncer/model.js';
import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import { timeout } from '../../core/timeouts.js';
import type { UsersPooler } from '../../history/effective-config.js';
import type { Remotes } from '../../infra/remote/remotes.js';

/**
 * Prints the version of each HAProxy, and `pooler` with the server_login_retry of each PgBouncer: `default` where its
 * file has none, and nothing where that is not known. Anyone can give a process such a name, so each is asked as its
 * own user.
 */
const ASK_PROXIES = `
for file in $(grep -lsxE 'haproxy|pgbouncer' /proc/[0-9]*/comm); do
  p=\${file%/comm}; as=
  [ "$(stat -c %u $p)" = "$(id -u)" ] || as="setpriv --reuid $(stat -c %u $p) --regid $(stat -c %g $p) --clear-groups"
  if [ "$(cat $file)" = haproxy ]; then $as $p/exe -v | head -n 1; continue; fi
  ini=$(tr '\\0' '\\n' < $p/cmdline | grep '[.]ini$' | tail -n 1)
  case $ini in /*) ini=$p/root$ini;; *) ini=$p/cwd/$ini;; esac
  echo pooler $($as sed -n -e '1i default' -e 's/^ *%include.*/unknown/p' -e 's/^ *server_login_retry *= *\\([0-9.]*\\).*/\\1/p' "$ini" | tail -n 1)
done 2>/dev/null`;

export interface RunningProxies {
  haproxyVersion: string | undefined;
  /** Undefined where none runs. Of several, the slowest. */
  pooler: Pick<UsersPooler, 'loginRetryMs'> | undefined;
}

/** The proxies that run where the members and the proxies of a user's cluster do. Only reads. */
export async function askProxies({ remoteOf }: Remotes, nodes: readonly StackNode[]): Promise<RunningProxies> {
  const asked = nodes.filter(({ role }) => role === 'patroni' || PROXY_NAMES.some((name) => name === role));
  const answers = [...new Map(asked.map(({ ref }) => [ref.id, ref])).values()].map((ref) =>
    remoteOf(ref)
      .exec(['sh', '-c', ASK_PROXIES], { timeoutMs: timeout('answer') })
      // An image may have no shell.
      .then(
        ({ stdout }) => stdout,
        () => '',
      ),
  );
  return parseProxies((await Promise.all(answers)).join('\n'));
}

/** Reads the output of `ASK_PROXIES`. */
export function parseProxies(output: string): RunningProxies {
  const retries = [...output.matchAll(/^pooler ?(.*)$/gm)].map(([, value = '']) =>
    value === 'default' ? DEFAULT_LOGIN_RETRY_MS : 1000 * Number.parseFloat(value),
  );
  const slowestMs = Math.max(...retries);
  return {
    haproxyVersion: /^HA-?Proxy version (\d+\.\d+\.\d+)/m.exec(output)?.[1],
    pooler: retries.length === 0 ? undefined : Number.isNaN(slowestMs) ? {} : { loginRetryMs: slowestMs },
  };
}
