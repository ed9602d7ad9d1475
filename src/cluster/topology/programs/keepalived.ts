import type { Check } from '../../components/keepalived/check.js';
import { readKeepalived } from '../../components/keepalived/config-file.js';
import { isOfHost } from '../../components/keepalived/host-lines.js';
import { ancestorsOf, linesOf, statementsOf, type Statement } from '../../components/keepalived/statements.js';
import { ADVERTS_TO_TAKE_OVER } from '../../components/vip/preemption.js';
import { checkScript, fallbackCheck } from './check-script.js';
import type { Runner } from './runner.js';

const FOLDER = '/etc/keepalived';
/** A word that means nothing to keepalived's own preprocessor. */
const PLAIN_WORD = /^([\w.,:/%+-]+|[{}])$/;

/**
 * keepalived on the user's file. A stack file may have been edited, so the file is written anew from its words, and its
 * only commands are scripts of ours.
 */
export const keepalivedRunner: Runner = {
  packages: ({ checks = {} }) => {
    const asksPostgres = Object.values(checks).some(({ asks }) => asks.some(({ kind }) => kind === 'ready'));
    return ['keepalived', 'curl', 'procps', ...(asksPostgres ? ['postgresql-client'] : [])];
  },

  service: (program, context) => {
    const lines = linesOf(program.file ?? '');
    const statements = statementsOf(lines, program.host).filter((one) => !isOfHost(one));
    const checked = statements.filter(({ keyword }) => /^(script|process|file)$/.test(keyword));
    const pathOf = (statement: Statement): string => `${FOLDER}/check${checked.indexOf(statement) + 1}`;
    const checks = new Map<string, Check>(Object.entries(program.checks ?? {}));
    const scripts = checked.map((one): [string, string] => {
      const check = checks.get(one.values[0] ?? '') ?? fallbackCheck(program, context);
      return [pathOf(one), checkScript(check, program, context)];
    });
    // Complaints name lines, so each keeps its number.
    const text = lines.map(({ line }) =>
      statements
        .filter((one) => one.line === line)
        .flatMap((one) => (checked.includes(one) ? ['script', pathOf(one)] : wordsOf(one)))
        .map((word) => (PLAIN_WORD.test(word) ? word : '_'))
        .join(' '),
    );
    return {
      files: { [`${FOLDER}/keepalived.conf`]: context.resolve(text.join('\n')), ...Object.fromEntries(scripts) },
      run: [
        // Its scripts run as this user unless the file names one.
        'getent passwd keepalived_script > /dev/null || useradd --non-unique --uid 0 --gid 0 keepalived_script 2> /dev/null',
        'rm -f /run/keepalived.pid /run/vrrp.pid',
        'exec keepalived --dont-fork --log-console --no-syslog --vrrp',
      ].join('\n'),
    };
  },

  patienceMs: ({ file = '' }) =>
    Math.max(
      0,
      ...readKeepalived(file).instances.map(({ advertMs, preemptDelayMs, tracks }) => {
        const checksMs = tracks.map(
          ({ intervalMs, rise, fall }) => intervalMs.value * Math.max(rise.value, fall.value),
        );
        return ADVERTS_TO_TAKE_OVER * advertMs.value + preemptDelayMs.value + Math.max(0, ...checksMs);
      }),
    ),
};

/** The kernel tells a container of no process, and nothing writes a tracked file. Scripts stand for both. */
function wordsOf(statement: Statement): string[] {
  const { keyword, values, parent } = statement;
  if (/^(vrrp_)?track_(process|file)$/.test(keyword))
    return [parent ? 'track_script' : 'vrrp_script', ...renamed(keyword, values)];
  const [block = '', outer] = ancestorsOf(statement)
    .slice(1)
    .map((one) => one.keyword);
  if (/^virtual_ipaddress/.test(block)) return withoutPrefix([keyword, ...values].join(' ')).split(' ');
  if (/^[{}]$/.test(keyword) || !/^(vrrp_)?track_(process|file)$/.test(block)) return [keyword, ...values];
  const isProcess = block.endsWith('process');
  if (outer !== undefined) return renamed(block, [keyword, ...(isProcess ? values : [])]);
  if (isProcess && /^(terminate_)?delay$/.test(keyword)) return ['fall', String(Math.ceil(Number(values[0])) + 1)];
  return isProcess && keyword === 'weight' ? [keyword, ...values] : [];
}

/** A process may have the name of a script. */
function renamed(block: string, [name, ...rest]: readonly string[]): string[] {
  return name === undefined ? [] : [`${block.replace(/.*_/, '')}_${name}`, ...rest];
}

/** With the user's prefix, the holder would use the address as its source in the twin's larger subnet. A broadcast needs one. */
function withoutPrefix(entry: string): string {
  return entry.replace(/^(\S*)\/([12]?\d|3[0-2])(?= |$)/, '$1').replace(/ (brd|broadcast) \S+/, '');
}
