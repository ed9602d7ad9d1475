import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { dropEnvironmentLines } from '../../cluster/source/host-facts.js';
import { loadDeployment, type LoadedDeployment } from '../load.js';
import { Members } from '../members.js';
import { Findings } from '../../cluster/source/section.js';
import type { Source, Substitutes } from '../../cluster/source/source.js';
import type { Legend } from '../../cluster/topology/layout.js';
import { UsageError } from '../../core/errors.js';
import { checkStated } from './table/check-stated.js';
import { deriveTwin, type StackInput } from './derive-twin.js';
import { readSource, type Sources } from './read-source.js';
import { UnknownPort } from '../../cluster/components/haproxy/source/choice.js';

export type { Sources };

export interface ImportedStack {
  source: Source;
  deployment: LoadedDeployment;
  stack: StackInput;
  members: ReturnType<Members['list']>;
  origins: Findings['origins'];
  legend?: Legend;
  running?: Running;
}

/**
 * Reads a cluster's configuration, and makes the `stack` of a scenario from it.
 * @throws UsageError or EnvironmentError, as discoverCluster, and for a file that is not what it should be.
 */
export async function importStack(sources: Sources): Promise<ImportedStack> {
  if (Object.values({ ...sources, packages: undefined }).every((source) => source === undefined)) {
    throw new UsageError(
      "expected the URL of Patroni's REST API, a folder or files of the cluster, or --ssh or --kube",
      {
        code: 'NOTHING_TO_IMPORT',
      },
    );
  }
  return importWithDefaults(sources, { refusesBroken: true });
}

/** As `importStack`. Without any source, the twin has Patroni's defaults, and a broken cluster gets its twin too. */
export async function importWithDefaults(sources: Sources, { refusesBroken = false } = {}): Promise<ImportedStack> {
  try {
    return await importSource(await readSource(sources, refusesBroken));
  } catch (error) {
    if (error instanceof UsageError && sources.hosts) error.message = dropEnvironmentLines(error.message);
    throw error;
  }
}

/** The import with other releases in its twin, for which its settings are translated anew. */
export async function applySubstitutes(imported: ImportedStack, substitutes: Substitutes = {}): Promise<ImportedStack> {
  return Object.keys(substitutes).length === 0 ? imported : importSource({ ...imported.source, substitutes });
}

/** Fills a deployment from a source, and derives its twin. @throws UsageError */
export async function importSource(source: Source): Promise<ImportedStack> {
  const imported = await loadSource(source).catch((error: unknown) => {
    // A port of the answers gets its error from the comparison with the table, at its own line.
    if (error instanceof UnknownPort && source.stated?.writes) return loadSource({ ...source, via: undefined });
    throw error;
  });
  await checkStated(imported, loadSource);
  return imported;
}

async function loadSource(source: Source): Promise<ImportedStack> {
  const findings = new Findings();
  const deployment = await loadDeployment(source, findings);
  const stack = deriveTwin(source, deployment, findings);
  const { nodes } = deployment;
  const { names, places } = nodes.network.standIns;
  return {
    source,
    deployment,
    stack,
    members: nodes.members.list(),
    running: nodes.releases,
    origins: findings.origins,
    legend: { names, places },
  };
}
