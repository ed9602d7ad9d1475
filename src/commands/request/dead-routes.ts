import { ChaosError, firstLine } from '../../core/errors.js';
import { addProjectSource } from '../../targets/place.js';
import type { FoundProject, NamedTarget, TargetOptions } from '../../targets/shared/target.js';
import { partOf, PLACE, type SourceOptions } from './parts.js';

type Routes = Pick<FoundProject, 'deadRoutes'> & { whyUnknown?: string };

/** Has a user's cluster come with the routes that the rules know to be dead under some leader. Reads its files once. */
export function addDeadRoutes(target: NamedTarget, options: TargetOptions): NamedTarget {
  let routes: Routes | undefined;
  const findWithRoutes = async (find: () => Promise<FoundProject>): Promise<FoundProject> => {
    routes ??= await readRoutes((await find()).scope, options);
    // Found anew, since reading the files can close the tunnels to the members.
    const found = await find();
    const { deadRoutes, whyUnknown = [] } = routes;
    return { ...found, deadRoutes, routeNotes: [found.routeNotes ?? [], whyUnknown].flat() };
  };
  return {
    ...target,
    find: (signal) => findWithRoutes(() => target.find(signal)),
    open: async (context) => {
      const opened = await target.open(context);
      const find = async (): Promise<FoundProject> => {
        const isFirst = routes === undefined;
        const found = await findWithRoutes(opened.find);
        if (isFirst && routes?.whyUnknown !== undefined) context.log(routes.whyUnknown);
        return found;
      };
      return { ...opened, find };
    },
  };
}

async function readRoutes(scope: string, options: TargetOptions): Promise<Routes> {
  // Loaded here, since a run on a stack of our own needs no rule.
  const [{ readInput }, { warningsOf }] = await Promise.all([
    import('../../deployment/input/input.js'),
    import('../../rules/weigh/configuration.js'),
  ]);
  const { runningProject } = addProjectSource<TargetOptions & SourceOptions>(options);
  const place = { ...partOf(PLACE, options), via: undefined, runningProject };
  try {
    // Applications may use a PgBouncer that bypasses HAProxy, so its route counts too.
    const input = await readInput({ ...place, cluster: scope, entry: 'pgbouncer' });
    const warnings = (await warningsOf(input, {})).filter(({ isGuess }) => !isGuess);
    return {
      deadRoutes: warnings.flatMap(({ about, deadRoutes = [] }) => deadRoutes.map((one) => ({ ...one, rule: about }))),
    };
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    return {
      whyUnknown: `it is unknown whether every route works under every leader, since the files were not read: ${firstLine(error.message)}`,
    };
  }
}
