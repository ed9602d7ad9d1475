import { dirname, join } from 'node:path';
import type { HostAccess } from '../../cluster/source/host-facts.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { COMPOSE_LOGINS } from '../../run/rehearsal/script/compose-steps.js';
import { describeMachine, type Machine } from '../../run/rehearsal/script/machines.js';
import { changesOnHosts, type Replacement } from '../../run/rehearsal/script/replacements.js';
import { parseRestAccess, type RestAccess } from '../../run/rehearsal/script/rest-access.js';
import { HERE, PROXY, words } from '../../run/rehearsal/script/shell.js';
import type { Site } from '../../run/rehearsal/script/site.js';
import type { ScriptVariant } from '../../scenario/steps/operations.js';
import { identifyCluster } from '../input/identity.js';
import { labelOf, type Input } from '../../deployment/input/input.js';
import type { FileEdits } from '../patch/file-edits.js';
import { auditedValue, overwritesOf } from '../patch/live-values.js';
import type { PatchedFiles } from '../patch/patched-files.js';
import type { Plan } from '../plan/plan.js';
import type { Change } from './change.js';
import { findProject } from './compose-site.js';
import { configPathOf, copiesOf, hostOf, listProxies } from './copies.js';
import { describeHandEdits, findPart } from './hand-edits.js';
import { listUnverified } from './unverified.js';

/** The user's cluster, as the printed runbook names and reaches it. */
export function describeUsersSite(
  { input, standard: { configuration } }: Plan,
  { id, edits, operations, stack, made }: Change,
  { files, left }: FileEdits,
  { patchPath, patchCommand }: { patchPath: string; patchCommand: string | null },
): Site {
  const { version, patroni, nodes } = configuration;
  const machines = nodes.flatMap(({ name }) => findMachine(input, name) ?? []);
  const backup = `before-${id}`;
  const compose = findProject(input, left);
  return {
    operations,
    stacks: { before: input.stack, after: stack },
    identity: identifyCluster(input),
    version,
    loopWaitMs: patroni.loopWaitMs,
    labels: new Map(nodes.map(({ name }) => [name, labelOf(input, name)])),
    machines,
    control: findControl(input),
    logins: compose ? [`${HERE}) sh -c "$line" ;;`, ...COMPOSE_LOGINS] : loginArms(input, machines),
    compose,
    hosts: input.imported?.source.hosts,
    proxies: listProxies(input).map(({ host, files: own }) => ({
      host,
      name: shownPath(own[0]?.file ?? ''),
      paths: own.map(({ path }) => path),
    })),
    proxyHosts: [PROXY],
    edits,
    unverified: listUnverified({ made }),
    overwrites: overwritesOf(input, version, edits),
    readAudited: (key) => auditedValue(input, key.split('.')),
    changed: files.changed(),
    patchCommand,
    copies: listCopies(input, files, backup),
    describeHandEdits: (part, as) =>
      describeHandEdits(
        input,
        left.filter((one) => findPart(one) === part),
        as,
      ),
    backup,
    saved: join(dirname(patchPath), 'saved'),
  };
}

/** What a twin has to know of the user's site to get the same commands. */
export function chooseVariant(input: Input, files: PatchedFiles): ScriptVariant {
  const { hosts, cluster } = input.imported?.source ?? {};
  const writes = listCopies(input, files, '').map(({ isOfProxy }) => (isOfProxy ? 'proxies' : 'nodes'));
  return { source: hosts ? 'hosts' : cluster ? 'rest' : 'files', writes: [...new Set(writes)] };
}

function listCopies(input: Input, files: PatchedFiles, backup: string): Replacement[] {
  const hosts = input.imported?.source.hosts;
  return hosts ? changesOnHosts(files.changed(), hosts) : copiesOf(input, files, backup);
}

/** The access from the first node with a file, unless another node is named. */
export function findRestAccess({ imported, stack }: Input, node?: string): RestAccess {
  const nodes = imported?.deployment.nodes.files;
  const file = node === undefined ? [...(nodes?.values() ?? [])][0] : nodes?.get(node);
  return parseRestAccess(
    file?.values,
    [stack.tls].flat().some((part) => part === true || part === 'rest'),
  );
}

/** Where the hosts were read, a member that none of them runs has no machine. */
function findMachine(input: Input, node: string): Machine | undefined {
  const hosts = input.imported?.source.hosts;
  const { onHosts, files } = input.imported?.deployment.nodes ?? {};
  const facts = onHosts?.get(node);
  if (hosts && !facts) return undefined;
  const own = files?.get(node)?.values;
  const machine = input.imported?.deployment.nodes.network.machines.find((one) => one.node === node);
  const host = facts?.host.name ?? hostOf(input, node);
  const names = {
    node,
    member: facts || machine?.launch?.compose ? labelOf(input, node) : host,
    host,
    facts,
    unit: machine?.unit?.name.match(/^[\w@.-]+\.service$/)?.[0],
  };
  return describeMachine(names, findRestAccess(input, own && node), own, [...(files?.values() ?? [])][0]?.values);
}

/** Without a node's file, patronictl runs where the shell is. */
function findControl(input: Input): Site['control'] {
  const { onHosts = [], files: nodes } = input.imported?.deployment.nodes ?? {};
  const [[node, facts] = []] = onHosts;
  const [first] = nodes?.keys() ?? [];
  const host = facts?.host.name ?? (first === undefined ? HERE : hostOf(input, first));
  return { host, facts, access: findRestAccess(input, node), configPath: configPathOf(input) };
}

function loginArms(input: Input, machines: readonly Machine[]): string[] {
  const { imported } = input;
  const hosts = imported?.source.hosts;
  if (!hosts) {
    const names = new Set([...machines, ...listProxies(input)].flatMap(({ host }) => host ?? []));
    const guesses = [...names].map((host) => `${host}) ssh -- ${host} "$line" ;;`);
    return [...guesses, `${HERE}) sh -c "$line" ;;`, '*) ssh -- "$host" "$line" ;;'];
  }
  const armOf = ({ name, ssh, isRoot }: HostAccess): string =>
    `${shellQuoted(name)}) ${words('ssh', ...ssh, ...(isRoot ? [] : ['sudo', '-n']))} "$line" ;;`;
  return [...new Set([...hosts.nodes, ...hosts.proxies].map(({ host }) => armOf(host))), '*) false ;;'];
}
