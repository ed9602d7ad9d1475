import { proxiesOf } from '../../targets/shared/state.js';
import type { FoundProject, OpenProject } from '../../targets/shared/target.js';
import type { Job } from '../jobs/job.js';
import { StateLog } from './log.js';
import { ProxyRoom } from './proxy-room.js';

/** A user's cluster, with what protects it over all runs of one command. */
export interface GuardedProject extends OpenProject {
  state: StateLog;
  /** Finds the cluster for the next run. @throws EnvironmentError `ROUTE_DOWN` or `PROXY_FULL`; and as `find`. */
  findFor: (job: Job) => Promise<FoundProject>;
}

export function guardProject(project: OpenProject, log: (line: string) => void): GuardedProject {
  const state = new StateLog(log);
  const proxyRoom = new ProxyRoom();
  const findFor = async (job: Job): Promise<FoundProject> => {
    const earlier = state.findCutOff();
    if (earlier) throw earlier;
    const found = await project.find();
    proxyRoom.require(await proxiesOf(found), job);
    return found;
  };
  return { ...project, state, findFor };
}
