import { EnvironmentError } from '../../../core/errors.js';
import { ask } from './api.js';
import type { KubeAccess } from './kubectl.js';

/** A right is a verb and a resource, as `kubectl auth can-i` takes them. */

const TO_FIND = ['get pods', 'list pods', 'create pods/exec'];
export const TO_AUDIT = [...TO_FIND, 'list poddisruptionbudgets.policy'];
export const TO_DRILL = [...TO_FIND, 'get pods/log', 'list services', 'create pods', 'delete pods'];

/** Those of these rights that the user does not have in the namespace. */
export async function lacking(access: KubeAccess, rights: readonly string[]): Promise<string[]> {
  const answers = rights.map(async (right) => {
    const [, verb, resource, group, subresource] = /^(\w+) (\w+)(?:\.(\w+))?(?:\/(\w+))?$/.exec(right) ?? [];
    const { status } = await ask<{ status: { allowed: boolean } }>(access, {
      method: 'POST',
      path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
      body: { spec: { resourceAttributes: { namespace: access.namespace, verb, resource, group, subresource } } },
    });
    return status.allowed ? [] : [right];
  });
  return (await Promise.all(answers)).flat();
}

export function describeLack({ namespace }: KubeAccess, rights: readonly string[]): string {
  return `you may not ${rights.join(', ')} in the namespace ${namespace}`;
}

/** @throws EnvironmentError `RIGHTS_MISSING` with all that are missing. */
export async function requireRights(access: KubeAccess, rights: readonly string[]): Promise<void> {
  const missing = await lacking(access, rights);
  if (missing.length === 0) return;
  const hint = 'Nothing was changed. docs/guides/kubernetes.md has the minimal Role.';
  throw new EnvironmentError(describeLack(access, missing), { code: 'RIGHTS_MISSING', hint });
}
