import { DCS_MODELS } from '../../../cluster/components/dcs-models.js';
import { usedDcsSection } from '../../../cluster/components/patroni/node-config.js';
import type { HostFacts, Notes } from '../../../cluster/source/host-facts.js';
import type { DcsAgent } from '../../../cluster/source/source.js';
import type { Host } from '../../../targets/inspect/connect.js';
import { pathFromHost, programsNamed } from '../../../targets/inspect/running.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { noteChanged, orAssume, pathFor, readFiles } from '../../../targets/inspect/host-files.js';
import { askDcs } from '../../../targets/inspect/dcs.js';
import type { Patroni } from '../../../targets/inspect/patroni.js';

const { name, title, listConfigPaths } = DCS_MODELS.consul;

/** What the agents of Consul on these hosts run with. Nothing if Patroni uses another DCS. */
export async function readConsul(
  hosts: readonly Host[],
  patroni: Patroni,
  notes: Notes,
): Promise<Pick<HostFacts, 'dcsAgents' | 'autopilot'>> {
  if (usedDcsSection(patroni.values) !== name) return {};
  const readings = hosts.flatMap((host) =>
    programsNamed(host, 'consul').map((program) =>
      orAssume(`${title}'s timers`, notes, readAgent(host, program, notes)),
    ),
  );
  // With ACLs, Consul answers this only to a token with `operator:read`.
  const asked = orAssume(`${title}'s autopilot`, notes, askDcs(patroni, '/v1/operator/autopilot/configuration'));
  const [autopilot, ...agents] = await Promise.all([asked, ...readings]);
  return { autopilot, dcsAgents: agents.filter((agent) => agent !== undefined) };
}

/** @throws Unread */
async function readAgent(host: Host, program: HostProgram, notes: Notes): Promise<DcsAgent> {
  const paths = (listConfigPaths?.(program.argv) ?? []).map((path) => pathFromHost(program, pathFor(program, path)));
  const files = (await Promise.all(paths.map((path) => readFiles(host, { path, endings: ['.hcl', '.json'] })))).flat();
  noteChanged(files, title, program.startedAtMs, notes);
  return { args: program.argv, texts: files.map(({ text }) => text) };
}
