import { post, type HttpEndpoint, type HttpResponse } from '../../../core/http.js';
import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen } from '../../../core/wait.js';
import { execute, type Remote } from '../../../infra/remote/remote.js';
import { changePatroniConfig } from './client.js';

/** As the body of PATCH /config: maps are merged, and null removes a key. */
export type ConfigPatch = Record<string, unknown>;

interface Deadline {
  timeoutMs: number;
  signal?: AbortSignal;
}

/** Changes the dynamic configuration at the first member that takes it. @throws EnvironmentError `WAIT_TIMEOUT` */
export function patchConfig(members: readonly HttpEndpoint[], patch: ConfigPatch, deadline: Deadline): Promise<void> {
  let attempts = 0;
  const ask = (): Promise<HttpResponse> => {
    const member = members[attempts++ % members.length];
    if (!member) throw new Error('a cluster without members');
    return changePatroniConfig(member, patch);
  };
  return untilAccepted('a member that takes the configuration', ask, deadline);
}

/** tags.json is for compose/images/patroni/configure, which writes patroni.yml anew at each start of the container. */
const PATCH_TAGS = `import json, pathlib, sys, yaml
file = pathlib.Path('/etc/patroni/patroni.yml')
config = yaml.safe_load(file.read_text())
tags = {**config.get('tags', {}), **json.loads(sys.argv[1])}
config['tags'] = {name: value for name, value in tags.items() if value is not None}
file.with_name('tags.json').write_text(json.dumps(config['tags']))
file.write_text(yaml.safe_dump(config, sort_keys=False))`;

/** Changes the tags of a node of ours, and has Patroni reload. @throws EnvironmentError `WAIT_TIMEOUT` */
export function patchTags(remote: Remote, rest: HttpEndpoint, patch: ConfigPatch, deadline: Deadline): Promise<void> {
  const ask = async (): Promise<HttpResponse> => {
    await execute(remote, ['/usr/bin/python3', '-c', PATCH_TAGS, JSON.stringify(patch)], deadline);
    return post(rest, '/reload', '{}', timeout('answer'));
  };
  return untilAccepted('Patroni to reload its tags', ask, deadline);
}

function untilAccepted(what: string, ask: () => Promise<HttpResponse>, deadline: Deadline): Promise<void> {
  const look = async (): Promise<Seen<void>> => {
    const { status, body } = await ask();
    return status < 300 ? { done: true, value: undefined } : { done: false, saw: `${status} ${body.trim()}` };
  };
  return waitFor(look, { what, intervalMs: 500, ...deadline });
}
