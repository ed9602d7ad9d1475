import { findDnsName } from '../../cluster/components/patroni/source/dns-name.js';
import type { Mapping as Values } from '../../cluster/components/patroni/values.js';
import { parseVia } from '../../cluster/components/via.js';
import { UsageError } from '../../core/errors.js';
import type { Environment, LibpqParameters } from '../../core/libpq/keywords.js';
import { readLogin } from './dsn.js';
import { formatMapping, namesRoute, type Mapping } from './map-option.js';

const TLS_KEYWORDS = ['sslmode', 'sslrootcert', 'sslcrl'] as const;

/** The ways in that the options name, and the applications' login. */
export interface GivenWay {
  /** Those of `--map`, and those of `--via` in the same form. */
  map: readonly Mapping[];
  /** The load logs in as the superuser where this is absent. */
  app?: LibpqParameters | undefined;
  /** The settings of a `--via` that has an sslmode or a CA, but no user. */
  viaTls?: LibpqParameters | undefined;
}

/**
 * Reads `--via` beside what `--map` and `--dsn` have said.
 * @throws UsageError `VIA`; and as readLogin.
 */
export function readVia(
  texts: readonly string[],
  { map, login }: { map: readonly Mapping[]; login?: LibpqParameters | undefined },
  env: Environment = process.env,
): GivenWay {
  const ways = texts.map((text) => {
    const via = parseVia(text);
    if (via && 'port' in via && (via.host ?? via.login)) return { ...via, login: via.login ?? {} };
    throw badVia(`expected --via HOST:PORT, got ${text}`, 'A port or a listener alone is for the files of an audit.');
  });
  const named = ways.flatMap(({ host, port, login: { dbname } }, index): Mapping[] =>
    host === undefined
      ? []
      : [{ what: index === 0 ? 'write' : 'read', service: host, port, isVia: true, database: dbname }],
  );
  const twice = map.filter(namesRoute).find(({ what }) => named.some((one) => one.what === what));
  if (twice) throw badVia(`expected either --via or ${formatMapping(twice)}, got both`);
  const [first, second]: (LibpqParameters | undefined)[] = ways.map((one) => one.login);
  if (second?.user !== undefined && second.user !== first?.user)
    throw badVia('expected one login for writes and reads, got another in the second --via', 'Name it in the first.');
  const differing = TLS_KEYWORDS.find(
    (keyword) => second?.[keyword] !== undefined && second[keyword] !== first?.[keyword],
  );
  if (differing)
    throw badVia(
      `expected one ${differing} for writes and reads, got another in the second --via`,
      'Give it in the first.',
    );
  const hasOnlyTls = first && first.user === undefined && TLS_KEYWORDS.some((keyword) => first[keyword]);
  const app = first?.user === undefined ? undefined : readLogin(first, '--via', env);
  if (app?.password !== undefined && app.password === login?.password && app.user !== login.user) {
    throw badVia(
      `expected a password each for ${app.user} and the superuser of --dsn, got one PGPASSWORD for both`,
      'Unset it, and put both into the password file: ~/.pgpass, or that of PGPASSFILE.',
    );
  }
  return { map: [...map, ...named], app, ...(hasOnlyTls && { viaTls: readLogin(first, '--via', env) }) };
}

/** The primary's name in the DNS of the DCS, if a member registers it and no option names the applications' way. */
export function findBypassedName(configs: readonly Values[], map: readonly Mapping[]): string | undefined {
  return map.some(namesRoute) ? undefined : configs.map(findDnsName).find(Boolean);
}

function badVia(message: string, hint?: string): UsageError {
  return new UsageError(message, { code: 'VIA', ...(hint && { hint }) });
}
