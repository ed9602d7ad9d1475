import { posix } from 'node:path';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import { sectionOf } from '../../../cluster/components/patroni/values.js';
import { maskPlaceholders } from '../../../cluster/source/placeholders.js';
import { parseVariables } from '../../../cluster/source/env-file.js';
import { keysOf, withoutComments } from '../../file-forms.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import { PROGRAM_KINDS, detectProgram } from '../../registry.js';
import type { Launch, SourceFile, SourceHost } from '../../../cluster/source/source.js';
import { parseUnit, readUnitCommand } from '../../systemd-unit.js';
import { readRestart } from '../../unit-restart.js';
import type { Gap, RenderedHost } from './rendering.js';

type Program = Launch['program'];
type DeployedFile = SourceFile & { deployedAt: string };

/** A program on a host. It has gaps but no launch if the playbook sets it up in a way that is not read. */
export interface Installation {
  program: Program;
  host: SourceHost;
  launches: Launch[];
  /** The launches' files, and those that they name, such as includes and scripts. */
  files: DeployedFile[];
  gaps: Gap[];
  /** The task that writes its configuration has an unknown condition. */
  isConditional: boolean;
}

/** What the units of each program's packages read. */
const USUAL_PATHS: Record<Program, RegExp> = {
  patroni: /^\/etc\/patroni(\/(patroni|config))?\.ya?ml$/,
  haproxy: /\/haproxy\/(haproxy|conf\.d\/[^/]+)\.cfg$/,
  pgbouncer: /\/(etc|pgbouncer)\/pgbouncer\.ini$/,
  etcd: /^\/etc\/(default\/etcd|etcd\/etcd(\.conf)?(\.ya?ml)?)$/,
  keepalived: /\/(etc|keepalived)\/keepalived\.conf$/,
  'vip-manager': /^\/etc\/default\/vip-manager(\.yml)?$/,
};
/** These programs take every file of a launch for their configuration. */
const WITHOUT_UNIT = new Set<Program>(['haproxy']);
/** Roles whose names say that they set up the machine, or watch it. */
const HARMLESS_ROLE =
  /(^|[-_])(ntp|chrony|time(zone|sync)|locales?|hostname|users?|sudo|sshd?|motd|swap|pip|python|epel|repo|apt|docker|firewall|ufw|fail2ban|logrotate|rsyslog|exporter|prometheus|alertmanager|grafana|zabbix|telegraf|datadog|filebeat|promtail)($|[-_])/;
const UNIT_PATH = /([^/]+)\.service(\.d\/[^/]+\.conf)?$/;
const DRAFT_PATH = /\.(c?tmpl|tpl|in|j2|bak|backup|orig|old|example|sample)$/;

/** Sorts the files of a host into the launches of its programs. */
export function findInstallations(rendered: RenderedHost, host: SourceHost): Installation[] {
  const all = rendered.files.flatMap(({ deployedAt, path, text, origins }): DeployedFile[] => {
    if (path === undefined || text === undefined) return [];
    const traced = origins?.map(([from, line]) => ({ path: from, line }));
    return [{ deployedAt, path, text, ...(traced && { origins: traced, renderedBy: 'Ansible' }) }];
  });
  const programs = all.map(({ deployedAt, text }) => {
    const name = posix.basename(deployedAt).toLowerCase().replace(DRAFT_PATH, '');
    return UNIT_PATH.test(deployedAt) ? undefined : detectProgram({ name, text, keys: keysOf(text) });
  });
  return PROGRAM_KINDS.map(({ name: program }) => {
    const detected = all.filter((_file, index) => programs[index] === program);
    const launches = findLaunches(program, all, detected).map((one) => ({ ...one, host }));
    const files = all.filter((file) => launches.some((launch) => launch.files.includes(file)));
    const ofPostgres =
      program === 'patroni' ? ['postgresql.auto.conf', ...(files.some(managesHba) ? [] : ['pg_hba.conf'])] : [];
    const isNeeded = (path: string): boolean =>
      (launches.length === 0 ? USUAL_PATHS[program].test(path) : ofPostgres.includes(posix.basename(path))) ||
      files.some((file) => file.deployedAt === path || refersTo(file, path));
    const gaps = rendered.files.flatMap((file) => (isNeeded(file.deployedAt) ? file.gaps : []));
    const needed = all.filter(({ deployedAt }) => isNeeded(deployedAt));
    const service = rendered.services[program];
    if (service && service.runs !== launches.length > 0 && (gaps.length === 0 || !service.runs))
      gaps.push({ cause: service.runs ? 'unconfigured' : 'stopped', name: program, at: service.at });
    for (const file of detected.filter((one) => !needed.includes(one) && isRival(one, files)))
      gaps.push({ cause: 'rival', name: posix.basename(file.deployedAt), at: [file.path, 1] });
    const main = rendered.files.find(({ deployedAt }) => deployedAt === launches[0]?.files[0]?.deployedAt);
    const isConditional = main?.gaps.some(({ cause, at }) => cause === 'branch' && at?.[0] !== main.path) ?? false;
    // A gap that names the program counts without a launch too, since other systems may get one.
    gaps.push(
      ...rendered.gaps.filter((gap) => (launches.length > 0 ? mayChange(gap, program) : gap.program === program)),
    );
    return { program, host, launches, files: needed, gaps, isConditional };
  }).filter(({ launches, gaps }) => launches.length + gaps.length > 0);
}

export function isHarmlessRole({ cause, name }: Gap): boolean {
  return cause === 'role' && HARMLESS_ROLE.test(name.replace(/.*[./]/, ''));
}

function mayChange(gap: Gap, program: Program): boolean {
  return (gap.program ?? program) === program && !isHarmlessRole(gap);
}

/** Returns a launch for each unit that starts the program. Without one, the package's unit is taken to start it. */
function findLaunches(program: Program, all: DeployedFile[], detected: DeployedFile[]): Launch[] {
  const usual = all.filter(({ deployedAt }) => USUAL_PATHS[program].test(deployedAt));
  const likely = usual.length > 0 ? usual : detected.filter(({ deployedAt }) => !DRAFT_PATH.test(deployedAt)).slice(-1);
  const fileSystem = openDeployedFiles(all);
  const nameUnit = ({ deployedAt }: DeployedFile): string | undefined => UNIT_PATH.exec(deployedAt)?.[1];
  const sorted = all.toSorted((a, b) => (a.deployedAt < b.deployedAt ? -1 : 1));
  const open = (path: string): DeployedFile[] =>
    sorted.filter(
      ({ deployedAt }) =>
        deployedAt === posix.normalize(path) ||
        (posix.join(path, posix.basename(deployedAt)) === deployedAt && /\.(cfg|ya?ml)$/.test(deployedAt)),
    );
  const units = [...new Set(all.flatMap((file) => nameUnit(file) ?? []))].flatMap((name) => {
    const files = sorted
      .filter((file) => nameUnit(file) === name)
      .toSorted((a, b) => Number(a.deployedAt.endsWith('.conf')) - Number(b.deployedAt.endsWith('.conf')));
    const unit = parseUnit(files);
    if (name !== program && !(readUnitCommand(unit, program, []).args?.length ?? 0)) return [];
    const envFiles = unit.flatMap(({ key, text }) => (key === 'EnvironmentFile' ? open(text.replace(/^-/, '')) : []));
    const variables = envFiles.flatMap((file) => parseVariables(file, 'systemd'));
    const command = unit.findLast(({ key }) => key === 'ExecStart')?.text ?? '';
    const { args, env } = readUnitCommand(unit, program, variables);
    const paths = (args ?? []).map(({ text }) => text.replace(/^-[\w-]+=/, '')).filter((word) => word.startsWith('/'));
    // A wrapper, a container or a specifier hides which file is read.
    const isPlain = args !== undefined && command !== '' && !/%\w|\{\{|docker|podman/.test(command);
    const hasVariables = env.some((one) => /^(PATRONI_(SCOPE|CONFIGURATION)|ETCD_|VIP_)/.test(one.name));
    const isTold = isPlain && (paths.some((path) => !path.endsWith('.pid')) || hasVariables);
    const configuration = isTold ? paths.flatMap(open) : likely;
    const hasFlags = args?.some(({ text }) => /^--?(initial-cluster|listen-client-urls|ip)\b/.test(text));
    const isConfigured = configuration.length > 0 || hasVariables || hasFlags === true;
    const own = WITHOUT_UNIT.has(program) ? configuration : [...configuration, ...files];
    const launch = { program, files: own, env, fileSystem, ...readRestart(unit) };
    return [{ isConfigured, launch: { ...launch, args: isPlain ? args : undefined } }];
  });
  if (units.length > 0) return units.flatMap(({ isConfigured, launch }) => (isConfigured ? launch : []));
  return likely.length > 0
    ? [{ program, files: program === 'patroni' ? likely.slice(-1) : likely, env: [], fileSystem }]
    : [];
}

/** Whether Patroni writes pg_hba.conf from this file at each start, whatever a task has put there. */
function managesHba({ text }: DeployedFile): boolean {
  const node = sectionOf(tryPyYaml(maskPlaceholders(text))?.value);
  return [node, sectionOf(sectionOf(node['bootstrap'])['dcs'])].some((one) => sectionOf(one['postgresql'])['pg_hba']);
}

/** Whether a file includes or runs the one at `path`. Certificates, passwords, logs and folders do not count. */
function refersTo({ text, deployedAt }: DeployedFile, path: string): boolean {
  const lines = withoutComments(text).match(
    /^.*(include|script|notify|EnvironmentFile|hba_file|custom_conf|\bon_\w+:|pre_promote).*/gm,
  );
  const words = (lines ?? []).flatMap((line) => line.split(/=-|[\s"'=]/)).filter((word) => /[./]/.test(word));
  return words
    .map((word) => posix.resolve(deployedAt, '..', word))
    .some((named) => named === path || (named.includes('*') && posix.dirname(named) === posix.dirname(path)));
}

/** A template of confd or consul-template that only lists the servers anew changes nothing. Nor does a backup. */
function isRival(file: DeployedFile, taken: readonly DeployedFile[]): boolean {
  const listLines = ({ text }: DeployedFile): string[] =>
    withoutComments(text)
      .split('\n')
      .map((line) => line.trim().replaceAll(/\s+/g, ' '))
      .filter((line) => line !== '' && !line.includes('{{'));
  const known = new Set(taken.flatMap(listLines));
  return (
    !/\.(bak|backup|orig|old)$|patronictl/.test(file.deployedAt) && listLines(file).some((line) => !known.has(line))
  );
}
