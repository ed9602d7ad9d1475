import { membersAt, roleConfig, SITES } from '../components/sites.js';
import { joined, type ComposeService } from './compose-services.js';
import { resized, type StackServices } from './resize.js';
import { isDcs } from '../components/dcs-models.js';

type Service = StackServices['services'][number];

/** Makes two sites from the compose services of one cluster. `sizes`: the members of each site, by role. */
export function withTwoSites(
  stack: StackServices,
  sizes: Readonly<Record<'patroni' | 'etcd', number | undefined>>,
): StackServices {
  const { services, compose } = doubled(doubled(stack, 'patroni', sizes.patroni), 'etcd', sizes.etcd);
  const placed = services.map(
    (one) => [one.name, joined(compose[one.name] ?? {}, placement(one, services, compose[one.name]))] as const,
  );
  return { services, compose: Object.fromEntries(placed) };
}

function doubled({ services, compose }: StackServices, role: string, size: number | undefined): StackServices {
  const own = services.filter((service) => service.role === role);
  const [first] = own;
  if (!first) throw new Error(`a site without a service of role ${role}`);
  const count = size ?? own.length / 2;
  // Lists in variables name the members of the compose file, not those of the topology.
  const listed = Object.keys(compose).flatMap((name) => (name.startsWith(role) ? [{ ...first, name }] : []));
  const before = services.toSpliced(services.indexOf(first), own.length, ...listed);
  const after = resized({ services: before, compose }, role, 2 * count);
  const second = after.services.filter((service) => service.role === role).slice(count);
  // Services that the topology lacks still tell the next role's lists.
  return {
    compose: { ...compose, ...after.compose },
    services: after.services.map((one) => (second.includes(one) ? { ...one, site: SITES[1] } : one)),
  };
}

function placement(
  { role, site }: Service,
  services: readonly Service[],
  compose: ComposeService = {},
): ComposeService {
  if (site === undefined) return {};
  const dcs = services.filter((one) => isDcs(one.role));
  const foreign = dcs.flatMap((one) => (one.site === site ? [] : [one.name]));
  const lists = withoutMembers(compose['environment'] ?? {}, foreign);
  if (isDcs(role)) return { environment: lists };
  const isFirst = site === SITES[0];
  return {
    // The DCS gets the lower addresses, so it keeps them when it is started again before its nodes.
    depends_on: dcs.flatMap((one) => (one.site === site ? [one.name] : [])),
    // The sites know each other by name. Docker would ask the host's resolver about a stopped node, for seconds.
    dns: ['127.0.0.1'],
    environment: {
      ...lists,
      CHAOS_TOPOLOGY_CONFIG: JSON.stringify(roleConfig(services, site, isFirst ? 'primary' : 'standby')),
      ...(isFirst ? {} : { CHAOS_ADD_ONS: 'second-site\n', CHAOS_FIRST_SITE: membersAt(services).join(',') }),
    },
  };
}

/** The variables that list one of these members, without them. */
function withoutMembers(environment: object, names: readonly string[]): Record<string, string> {
  const member = new RegExp(`\\b(${names.join('|')})\\b`);
  const without = (list: string): string =>
    list
      .split(',')
      .filter((item) => !member.test(item))
      .join(',');
  const lists = Object.entries(environment).filter(([, value]) => member.test(String(value)));
  return Object.fromEntries(lists.map(([name, value]) => [name, without(String(value))]));
}
