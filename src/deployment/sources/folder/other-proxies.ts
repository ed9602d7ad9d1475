import { withoutComments } from '../../file-forms.js';

/** The configurations of proxies that the twin cannot run. One that serves any protocol counts with a port of PostgreSQL. */
const SIGNS: readonly [title: string, name: RegExp, ...signs: RegExp[]][] = [
  ['Pgpool-II', /\.conf$/, /^[ \t]*backend_hostname\d+ *=/m],
  ['PgBouncer under confd', /pgbouncer/, /\{\{-? *(\w+ +)?get[sv]*\b/],
  ['PgCat', /\.toml$/, /^[ \t]*\[pools\./m],
  ['PgDog', /\.toml$/, /^[ \t]*\[\[databases\]\]/m, /^[ \t]*(host|role) *=/m],
  ['Odyssey', /\.conf$/, /^[ \t]*storage +"[^"]*" *\{/m],
  ['ProxySQL', /\.cnf$/, /^[ \t]*pgsql_servers\b/m],
  ['nginx', /\.conf$/, /^[ \t]*(server|proxy_pass) +[\w.-]+:[56]432\b/m],
  ['Envoy', /\.(ya?ml|json)$/, /^\W*static_resources\b/m, /port_value\W+[56]432\b/],
  ['Traefik', /\.(ya?ml|toml)$/, /^(tcp:|\s*\[+tcp\.)/m, /address\W+[\w.-]+:[56]432\b/],
];

/** Returns the name of the proxy for PostgreSQL whose configuration this is, unless the audit knows that proxy. */
export function findOtherProxy(name: string, text: string): string | undefined {
  return SIGNS.find(
    ([, ending, ...signs]) => ending.test(name) && signs.every((sign) => sign.test(withoutComments(text))),
  )?.[0];
}
