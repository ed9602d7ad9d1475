import { z } from 'zod';
import type { Findings, Section } from '../../../cluster/source/section.js';
import type { DcsAgent, Source } from '../../../cluster/source/source.js';
import { BY_DEFAULT } from '../../../cluster/components/patroni/source/reasons.js';
import { usedDcsSection } from '../../../cluster/components/patroni/node-config.js';
import type { SettingOverrides } from '../../../cluster/components/settings.js';
import { consulModel, DEFAULT_RAFT_MULTIPLIER } from '../../../cluster/components/consul/model.js';
import { isFlagOn, listValues } from '../../../cluster/components/consul/command-line.js';

/** Consul reads HCL 1, of which JSON is nearly a subset: `:` stands for `=`, and commas are optional. */

const TOKEN = /\s+|(?:#|\/\/).*|\/\*[^]*?\*\/|(<<-?(\w+)\r?\n[^]*?^[ \t]*\2\s*$|"(?:\\.|[^"\\])*"|[\w.+-]+|[^])/gm;
const PUNCTUATION = /^[^\w"]$/;

/** Autopilot removes no failed server if fewer than `MinQuorum` would remain. */
const autopilotSchema = z.object({ CleanupDeadServers: z.boolean(), MinQuorum: z.int().default(0) });
const serverSchema = autopilotSchema.extend({ raftMultiplier: z.int().min(1).max(10) });

/** Returns the twin's settings for the user's Consul, and notes what is assumed of it. None for another DCS. */
export function parseConsulAgents(source: Source, nodes: readonly Section[], findings: Findings): SettingOverrides {
  if (usedDcsSection(...nodes.map(({ values }) => values)) !== consulModel.name) return {};
  const voters = (source.hosts?.dcsMembers ?? source.dcsHosts)?.length;
  if (voters === undefined) {
    findings.assume("Consul's agents", 'Patroni asks a client agent, and no server', {
      kind: 'default',
      option: '--ssh HOSTS',
    });
    return {};
  }
  const servers = (source.dcsAgents ?? []).flatMap((agent) => readServer(agent) ?? []);
  const isWhole = servers.length >= voters;
  // The files count only when Consul's cluster is first formed.
  const inForce = autopilotSchema.safeParse(source.hosts?.autopilot).data;
  if (!inForce) {
    const what = isWhole ? "the settings in the servers' files" : 'its defaults';
    findings.assume("Consul's autopilot", `it has ${what}, and no \`set-config\` has changed them`, BY_DEFAULT);
  }
  const autopilots = inForce ? [inForce] : isWhole ? servers : [{ CleanupDeadServers: true, MinQuorum: 0 }];
  return {
    ...(isWhole && { consulRaftMultiplier: Math.max(...servers.map(({ raftMultiplier }) => raftMultiplier)) }),
    consulCleanupDeadServers: autopilots.some((one) => one.CleanupDeadServers && one.MinQuorum < voters),
  };
}

/** Undefined for a client, and for a configuration that is not understood. */
function readServer({ args, texts }: DcsAgent): z.infer<typeof serverSchema> | undefined {
  const files = [...texts, ...listValues(args, '-hcl')].map(parseConsulFile);
  const values = new Map(files.flatMap((file) => [...(file ?? [])]));
  const isDev = isFlagOn(args, '-dev');
  const isServer = isDev || isFlagOn(args, '-server') || values.get('server') === 'true';
  if (!isServer || files.includes(undefined)) return undefined;
  return serverSchema.safeParse({
    raftMultiplier: Number(values.get('performance.raft_multiplier') ?? (isDev ? 1 : DEFAULT_RAFT_MULTIPLIER)),
    CleanupDeadServers: values.get('autopilot.cleanup_dead_servers') !== 'false',
    MinQuorum: Number(values.get('autopilot.min_quorum') ?? 0),
  }).data;
}

/**
 * Returns the values of a configuration by their paths, such as `performance.raft_multiplier`, without their quotes.
 * The last item of a list stands for it. Undefined for a text that is neither HCL nor JSON.
 */
export function parseConsulFile(text: string): Map<string, string> | undefined {
  const tokens = [...text.matchAll(TOKEN)].flatMap(([, token]) => token ?? []).reverse();
  const values = new Map<string, string>();
  const take = (...wanted: string[]): boolean => wanted.includes(tokens.at(-1) ?? '') && tokens.pop() !== undefined;
  const takeWord = (): string | undefined =>
    PUNCTUATION.test(tokens.at(-1) ?? '') ? undefined : tokens.pop()?.replace(/^"([^]*)"$/, '$1');

  const readUntil = (isOver: () => boolean, read: () => boolean): boolean => {
    while (!isOver()) if (!take(',') && !read()) return false;
    return true;
  };
  const readEntry = (parent: readonly string[]): boolean => {
    const key = takeWord();
    if (key === undefined) return false;
    const path = [...parent, key.toLowerCase()];
    // The labels of a block are further keys.
    return take('=', ':') || tokens.at(-1) === '{' ? readValue(path) : readEntry(path);
  };
  const readValue = (path: readonly string[]): boolean => {
    if (take('{'))
      return readUntil(
        () => take('}'),
        () => readEntry(path),
      );
    if (take('['))
      return readUntil(
        () => take(']'),
        () => readValue(path),
      );
    const word = takeWord();
    if (word !== undefined) values.set(path.join('.'), word);
    return word !== undefined;
  };

  const isWhole = readUntil(
    () => tokens.length === 0,
    () => (tokens.at(-1) === '{' ? readValue([]) : readEntry([])),
  );
  return isWhole ? values : undefined;
}
