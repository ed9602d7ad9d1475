import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imagesDirectory } from '../../../core/paths.js';
import {
  isParametersHeader,
  LOAD_DATABASES,
  parameterOf,
  parsePgbouncerConfig,
  type PgbouncerConfig,
  type Statement,
} from '../../components/pgbouncer/config-file.js';
import { OWN_DIRECTORY, PASSWORD_STAND_IN, TWIN_PATHS } from '../../components/pgbouncer/twin-paths.js';
import { TLS_DIRECTORY } from '../../components/tls.js';
import { USUAL_PORTS } from '../../components/usual-ports.js';
import { escaped } from '../custom-haproxy.js';
import type { Runner, RunnerContext } from './runner.js';
import { ADDRESS_STAND_IN } from './stand-ins.js';

/** PgBouncer on the user's file. The files of users, rules and certificates that it names are the twin's own. */

const DEFAULT_LOGIN_RETRY_S = 15;
const FILE = '/etc/pgbouncer/twin.ini';
const DEFAULTS = '/etc/pgbouncer/twin-defaults.ini';
/** Makes the secret that the nodes store for the application. */
const SCRAM_SECRET = '/opt/pgbouncer/scram-secret';
/** What the fault `pgbouncer-pause` runs. */
const PAUSE = '/opt/pgbouncer/pause';

/**
 * The user's lines come after these: the observer's way into the console, an authority in place of the system's, which
 * the image lacks, and the default of releases since 1.20.
 */
const DEFAULT_LINES = `admin_users = postgres
auth_file = ${TWIN_PATHS.auth_file}
client_tls_ca_file = ${TWIN_PATHS.client_tls_ca_file}
server_tls_ca_file = ${TWIN_PATHS.server_tls_ca_file}
server_tls_sslmode = prefer
listen_port = ${USUAL_PORTS.pgbouncer}
`;

/** Without the add-on `tls` no client checks the certificate. */
const CERTIFICATES = `
if [ -n "\${CHAOS_TLS_KEY:-}" ]; then
  s6-setuidgid postgres /opt/tls/issue pgbouncer
elif [ ! -e ${TWIN_PATHS.client_tls_ca_file} ]; then
  install -d -o postgres ${TLS_DIRECTORY}
  s6-setuidgid postgres openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pgbouncer \\
    -keyout ${TWIN_PATHS.client_tls_key_file} -out ${TWIN_PATHS.client_tls_cert_file} 2> /dev/null
  cp ${TWIN_PATHS.client_tls_cert_file} ${TWIN_PATHS.client_tls_ca_file}
fi`;

export const pgbouncerRunner: Runner = {
  packages: () => ['openssl', 'pgbouncer'],
  retryMs: ({ file = '' }) => {
    const retry = parameterOf(parsePgbouncerConfig(file).statements, 'server_login_retry');
    return 1000 * (Number(retry?.value ?? DEFAULT_LOGIN_RETRY_S) || 0);
  },
  service: ({ file = '' }, context) => {
    const config = parsePgbouncerConfig(file);
    return {
      files: {
        [FILE]: resolved(file, config, context),
        [DEFAULTS]: DEFAULT_LINES,
        [SCRAM_SECRET]: scriptOf('scram-secret'),
        [PAUSE]: scriptOf('pause').replace('/opt/pgbouncer/pgbouncer.ini', DEFAULTS),
      },
      run: escaped(runScript(config)),
    };
  },
};

function scriptOf(name: string): string {
  return escaped(readFileSync(join(imagesDirectory(), 'pgbouncer', 'image', name), 'utf8'));
}

/** Each line keeps its number, since PgBouncer's complaints name it. So the defaults join the line of each header. */
function resolved(file: string, { statements, databases, listens }: PgbouncerConfig, context: RunnerContext): string {
  const lines = file.split('\n').map((text, index) => {
    const here = statements.filter(({ line }) => line === index + 1);
    if (here.length === 1 && here.every(isParametersHeader)) return `[pgbouncer] %include ${DEFAULTS}`;
    if (here.some(admitsAnyone)) return text.replace(/(?<==\s*)(?:trust|any)\b/i, 'md5');
    const { port } = databases.find(({ line }) => line === index + 1) ?? listens;
    return escaped(text).replaceAll(ADDRESS_STAND_IN, (_all, host: string) => context.addressOf(host, port));
  });
  return lines.join('\n');
}

/** A twin's port can be open to other machines, and a superuser's session could reach its DCS. So it asks for a password. */
function admitsAnyone({ name, value }: Statement): boolean {
  return name === 'auth_type' && /^(trust|any)$/i.test(value);
}

/**
 * What the file of users has for the application: nothing where auth_query finds it, and nothing where the user's file
 * names no source of passwords at all. From a plain password, SCRAM would cost 4096 iterations for each session.
 */
function loginOf({ statements, write }: PgbouncerConfig): 'none' | 'secret' | 'password' {
  const valueOf = (name: string): string => parameterOf(statements, name)?.value.toLowerCase() ?? '';
  const asksServer = valueOf('auth_user') !== '' || write?.options.has('auth_user');
  const type = valueOf('auth_type') || 'md5';
  if (type === 'any') return 'password';
  if (valueOf('auth_file') === '' && !asksServer) return 'none';
  // PgBouncer can log in with a SCRAM secret only as the client that has just proved it.
  if (write?.options.has('user') || !/^(md5|scram-sha-256|hba)$/.test(type)) return 'password';
  // Some releases ask the server for no user that [users] names.
  const isNamed = statements.some(({ section, name }) => section === 'users' && name === LOAD_DATABASES.write);
  if (asksServer && !isNamed) return 'none';
  return type === 'scram-sha-256' ? 'secret' : 'password';
}

function runScript(config: PgbouncerConfig): string {
  const application = {
    none: '',
    secret: `printf '"app" "%s"\\n' "$(${SCRAM_SECRET} "$CHAOS_APP_PASSWORD")" >> ${TWIN_PATHS.auth_file}`,
    password: `printf '"app" "%s"\\n' "$CHAOS_APP_PASSWORD" >> ${TWIN_PATHS.auth_file}`,
  }[loginOf(config)];
  // The soft limit of open files is 1,024 since Docker 29. A pid file may be from the container's last start.
  return `cd /
ulimit -Sn 65536 2> /dev/null || ulimit -Sn "$(ulimit -Hn)"
install -d -o postgres -g postgres -m 0700 ${OWN_DIRECTORY}
rm -f ${TWIN_PATHS.pidfile}${CERTIFICATES}
printf '"postgres" "%s"\\n' "$CHAOS_SUPERUSER_PASSWORD" > ${TWIN_PATHS.auth_file}
${application}
printf 'host all all %s md5\\n' 0.0.0.0/0 ::/0 > ${TWIN_PATHS.auth_hba_file}
sed "s/=${PASSWORD_STAND_IN}/=$CHAOS_APP_PASSWORD/g" ${FILE} > ${TWIN_PATHS.conffile}
exec s6-setuidgid postgres pgbouncer ${TWIN_PATHS.conffile}`;
}
