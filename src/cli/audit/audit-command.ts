import { Option, type Command } from 'commander';
import { SEVERITIES } from '../../deployment/fix.js';
import { TARGET } from '../../commands/request/parts.js';
import { formatExitCodes, shortenHelp } from '../help-text.js';
import { addDataOptions } from '../options/data-options.js';
import {
  parseObjective,
  addProjectOptions,
  addSourceOptions,
  addWorkerOptions,
  CLIENTS_OPTION,
  collect,
  createClientTimeoutOption,
  joinLists,
  JSON_OPTION,
  outOption,
  seedNumber,
  SERVICE_URL_OPTION,
  SOURCE_FILES,
} from '../options/options.js';
import { PATRONI_SOURCE_OPTION, RUNNING_OPTION, SUITE_OPTION, VERSIONS_OPTION } from '../options/package-options.js';
import { addResumeOption } from '../options/resume.js';
import { addDrillOptions } from '../options/ssh-options.js';
import type { Act } from '../scenarios/list.js';
import { addHostSources, addComposeOption } from './host-sources.js';
import { addOperands, operandsOf } from './operands.js';
import type { AuditCommandOptions } from './request.js';

const SOURCES = [...SOURCE_FILES, 'via'];

/** They may differ when a command is resumed. */
const OUTPUT = ['verbose', 'sarif', 'failOn'];

const EXIT_CODES = formatExitCodes({
  0: 'no objective is missed',
  1: 'one is missed, or --fail-on',
  2: 'one is undecided',
});

const AUDIT_EXAMPLES = {
  'Check the files in this folder, without starting a cluster': 'audit . --static',
  'Run the drills on a twin, and hold them to your objectives': 'audit . --rto 45s --rpo 0',
  'Read the files from your hosts, which stay unchanged': 'audit --ssh db1,db2,db3 --static',
  'Read them from a running Compose project, which stays unchanged': 'audit --compose compose.yaml --static',
};

const DRILL_EXAMPLES = {
  'Print the plan, and change nothing': 'drill --ssh db1,db2,db3 --rto 45s --rpo 0',
  'Print the commands that one drill would run on your pods':
    'drill --kube staging/orders --drills leader-kill --dry-run',
  'Break the cluster named staging': 'drill --ssh db1,db2,db3 --rto 45s --allow-faults staging',
};

const AUDIT_COMMON = 'static rto rpo drills accept ssh kube compose via junit out verbose json';
const DRILL_COMMON = 'ssh kube compose allow-faults dry-run rto rpo drills via url out json';

function addSharedOptions(command: Command): Command {
  return command
    .option('--rto <length>', 'the longest that writes may be down: 45s', parseObjective)
    .option('--rpo <length>', 'how much of the acknowledged writes may be lost: 0, 5s', parseObjective)
    .addOption(createClientTimeoutOption().conflicts('static'))
    .option(
      '--drills <patterns>',
      'only these failures: leader-kill,etcd-*; !switchover leaves one out; `list --tag acceptance` has all',
      joinLists,
    )
    .option('--accept <name=reason>', 'accept an untested part, or a warning without its fix; repeatable', collect)
    .option('--accept-file <file>', 'your acceptances and facts (default of audit: audit-answers.yaml)', collect)
    .option('--seed <n>', 'seed for choosing targets (random by default)', seedNumber)
    .option('--junit <file>', 'also write its JUnit file there')
    .option('--sarif <file>', 'also write the warnings as SARIF there')
    .addOption(
      new Option('--fail-on <severity>', 'fail on warnings at least that severe, unless accepted').choices(SEVERITIES),
    )
    .option('--verbose', 'also print the fixes with their costs, the assumptions and the runbook', false)
    .addOption(outOption('where the directory with the results is created'))
    .addOption(JSON_OPTION)
    .addHelpText('after', EXIT_CODES);
}

/** Replaces commander's guess after an option that only `drill` has. */
function pointToDrill(error: string): string {
  const [, option] = /^error: unknown option '(--allow-faults|--map)/.exec(error) ?? [];
  if (option === undefined) return error;
  return `error: unknown option '${option}'\nAn audit only reads your cluster. To break it, use \`patroni-chaos drill\`.\n`;
}

export function addAuditCommand(cli: Command, act: Act): void {
  const audit = addOperands(addSharedOptions(cli.command('audit')))
    .description(
      'check your configuration: try about a dozen failures on a copy of your cluster, and prove each fix there',
    )
    .option('--static', 'only what the files show; uses Docker only for Compose, Ansible and haproxy -c', false)
    .option('--with-fix <name>', 'also make the fix of this warning, which is only an option; repeatable', collect)
    .addOption(new Option('--stack <file>', 'your own stack, as `import` writes it').conflicts(SOURCES))
    .addOption(CLIENTS_OPTION)
    .addOption(RUNNING_OPTION)
    .addOption(SUITE_OPTION)
    .addOption(VERSIONS_OPTION)
    .addOption(PATRONI_SOURCE_OPTION)
    .configureOutput({ outputError: (text, write) => cli.configureOutput().outputError?.(pointToDrill(text), write) });
  addWorkerOptions(addDataOptions(addSourceOptions(audit)));
  shortenHelp(addHostSources(addComposeOption(audit, SOURCES)), AUDIT_EXAMPLES, AUDIT_COMMON);
  addResumeOption(audit, 'continue an interrupted audit', ['arguments', ...OUTPUT]).action(
    act(async (_operands: string[], options: AuditCommandOptions) => {
      const { url, paths } = operandsOf(audit);
      return (await import('./audit.js')).auditCommand(url, { ...options, ...(paths && { paths }) });
    }),
  );
}

export function addDrillCommand(cli: Command, act: Act): void {
  const drill = addSharedOptions(cli.command('drill')).description(
    'try the failures of `audit` on your own cluster, which breaks it; without --allow-faults, only print the plan',
  );
  drill
    .addOption(SERVICE_URL_OPTION)
    .option('--clients <file>', 'a YAML file of services, for headers, bodies or a check of their writes')
    .option('--allow-commands', 'run the commands and queries of that file');
  shortenHelp(addDrillOptions(addProjectOptions(drill, [])), DRILL_EXAMPLES, DRILL_COMMON);
  addResumeOption(drill, 'run the remaining drills of an interrupted game day', [
    ...OUTPUT,
    ...Object.keys(TARGET),
  ]).action(act(async (options: AuditCommandOptions) => (await import('./drill.js')).drillCommand(options)));
}
