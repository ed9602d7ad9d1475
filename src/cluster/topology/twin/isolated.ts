import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imagesDirectory } from '../../../core/paths.js';
import { isolationCommand, NETWORK_CAPABILITIES, NO_FORWARDING } from '../../../infra/docker/isolation.js';
import { withDebianPackages } from '../../../core/packages.js';
import { sliceForTarget } from '../../../infra/images/stages.js';
import type { StackPlan } from '../add-ons/add-on.js';
import type { ComposeService } from '../compose-services.js';
import { NETWORK } from './variables.js';

/**
 * The stack whose containers cannot connect to anything outside it. Each sets its rules before its program starts, at
 * every start, and ends if it cannot.
 */
export function isolated(plan: StackPlan, natRules: (service: string) => string[] = () => []): StackPlan {
  const dockerfile = readFileSync(join(imagesDirectory(), 'Dockerfile'), 'utf8');
  const services = plan.topology.services.map(({ name }): [string, ComposeService] => {
    const service = { ...plan.compose[name] };
    // Compose would build the stage without the package.
    delete service['build'];
    const script = `${isolationCommand(NETWORK, natRules(name))} && exec "$$@"`;
    return [
      name,
      {
        ...service,
        image: withDebianPackages(String(service['image']), ['iptables']),
        user: 'root',
        entrypoint: ['sh', '-c', script, 'isolate', ...commandOf(service, dockerfile)],
        cap_add: [...new Set([...((service['cap_add'] ?? []) as string[]), ...NETWORK_CAPABILITIES])],
        dns: NO_FORWARDING.Dns,
        dns_search: NO_FORWARDING.DnsSearch,
        dns_opt: NO_FORWARDING.DnsOptions,
      },
    ];
  });
  const compose = { ...plan.compose, ...Object.fromEntries(services) };
  return { ...plan, topology: { ...plan.topology, isIsolated: true }, compose };
}

/** What the service would have run, as the user of its image. */
function commandOf({ image, entrypoint }: ComposeService, dockerfile: string): string[] {
  const stage = sliceForTarget(dockerfile, /\/([\w-]+)/.exec(String(image))?.[1] ?? '');
  const user = stage.match(/(?<=^USER ).*/gm)?.at(-1) ?? 'root';
  const command = (entrypoint ?? JSON.parse(stage.match(/(?<=^(?:CMD|ENTRYPOINT) ).*/gm)?.at(-1) ?? '')) as string[];
  return user === 'root' ? command : ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups', ...command];
}
