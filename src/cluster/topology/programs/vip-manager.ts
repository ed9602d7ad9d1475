import { TLS_VARIABLES, TLS_USER } from '../../components/tls.js';
import {
  entriesOf,
  formatEntry,
  readVipManager,
  settingOf,
  STRICT_RELEASE,
  TWIN_SCOPE,
  type Entry,
  type SettingName,
} from '../../components/vip-manager/config-file.js';
import { asksAgent, needsFirstRelease } from '../../components/vip-manager/releases.js';
import { isSince } from '../../components/patroni/versions.js';
import { reference } from '../twin/variables.js';
import type { Program } from './program.js';
import type { Runner, RunnerContext } from './runner.js';

const FILE = '/etc/vip-manager.yml';
const TLS = '/run/vip-manager-tls';
/** Compose fills them in once `resolve` has escaped the rest. */
const PASSWORD = 'password.twin';
const VARIABLES = { [TWIN_SCOPE]: 'PATRONI_CHAOS_SCOPE', [PASSWORD]: TLS_VARIABLES.dcsPassword };

/** vip-manager on the user's settings. The file is written anew from them, with the twin's interface, files and login. */
export const vipManagerRunner: Runner = {
  packages: ({ file = '', version }) => {
    const dcsType = readVipManager(file).dcsType.value;
    // The image for Consul has its own.
    if (asksAgent(dcsType)) return [];
    return [needsFirstRelease({ version, dcsType }) ? 'vip-manager' : 'vip-manager2', 'openssl'];
  },

  service: (program, context) => {
    const hasTls = context.hasTls('etcd') || context.hasTls('rest');
    let text = context.resolve(linesOf(program, context).join('\n'));
    for (const [word, name] of Object.entries(VARIABLES)) text = text.replaceAll(word, () => reference(name));
    const issue = `CHAOS_TLS_DIRECTORY=${TLS} CHAOS_TLS_KEY='${reference(TLS_VARIABLES.key)}' CHAOS_TLS_NAMES= /opt/tls/issue client`;
    return {
      files: { [FILE]: text },
      run: [...(hasTls ? [issue, `export SSL_CERT_FILE=${TLS}/ca.crt`] : []), `exec vip-manager --config ${FILE}`].join(
        '\n',
      ),
    };
  },

  patienceMs: ({ file = '' }) => 2 * readVipManager(file).intervalMs,
};

/** Complaints name lines, so each keeps its number, and ours come last. */
function linesOf({ file = '', host, version }: Program, context: RunnerContext): string[] {
  const isStrict = version !== undefined && isSince(version, STRICT_RELEASE);
  const written = entriesOf(file).filter(({ name }) => /^[\w-]+$/.test(name));
  // The twin's release may be on the other side of the one that dropped the older names.
  const entries = written.flatMap((one) => {
    const name = settingOf(one.name) ?? one.name;
    if (name === one.name) return one;
    return isStrict || written.some((other) => other.name === name && other.value === one.value)
      ? []
      : { ...one, name };
  });
  const { dcsType, value } = readVipManager(entries);
  const hasTls = context.hasTls('etcd') || context.hasTls('rest');
  // Only an etcd of ours has logins. Another one lets each client in.
  const logsIn = context.hasTls('etcd') && dcsType.value.startsWith('etcd');
  const added: Partial<Record<SettingName, string>> = {
    ...(!value && { 'trigger-value': context.nameMember(host) }),
    ...(logsIn && { 'etcd-user': TLS_USER, 'etcd-password': PASSWORD }),
  };
  const ours: Partial<Record<SettingName, string>> = {
    ...added,
    'manager-type': 'basic',
    'etcd-ca-file': hasTls ? `${TLS}/ca.crt` : '',
    'etcd-cert-file': hasTls ? `${TLS}/client.crt` : '',
    'etcd-key-file': hasTls ? `${TLS}/client.key` : '',
  };
  const valueOf = ({ name, value: own }: Entry): string => {
    const setting = settingOf(name);
    // With the user's mask, the holder would use the address as its source in the twin's larger subnet.
    if (setting === 'netmask' && /^-?\d+$/.test(own)) return '32';
    if (setting === 'trigger-value') return context.nameMember(own);
    return (setting && ours[setting]) ?? own;
  };
  const lines = file.split('\n').map(() => '');
  for (const entry of entries) lines[entry.line - 1] = formatEntry({ name: entry.name, value: valueOf(entry) });
  const lacking = Object.entries(added).filter(([name]) => !entries.some((one) => settingOf(one.name) === name));
  return [...lines, ...lacking.map(([name, own]) => formatEntry({ name, value: own }))];
}
