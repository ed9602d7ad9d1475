import { isSince, SITES_SINCE } from '../../cluster/components/patroni/versions.js';
import { byHand, setDynamic, type Setting } from '../../cluster/source/edit.js';
import { formatAnyOf, formatNodes } from '../../deployment/describe.js';
import { caveat, requirement, type Fix } from '../../deployment/fix.js';
import { promisesOf, type Configuration } from '../../verdict/hazards/promises.js';
import { fileRule, rule, type Found, type Situation } from '../rule.js';
import {
  countFatalMembers,
  lacksStandby,
  listLosses,
  losesQuorum,
  losesStandbys,
  withCrossSite,
  type Loss,
} from '../site-losses.js';

const OF_SITES: readonly Situation[] = ['leader-site-lost', 'other-site-lost'];
const CROSS_SITE: Setting = { of: 'dynamic', path: ['synchronous_cross_site'] };

/** Writes stay down in these losses. That of a site also is one of a node, so it counts only if it is among them. */
function stopWritesIn(
  losses: readonly Loss[],
): Pick<Found, 'severity' | 'symptoms' | 'rulesOut' | 'rulesOutIn' | 'rulesOutUnless'> {
  const when = [...new Set(losses.map(({ situation }) => situation))];
  const unless = OF_SITES.filter((one) => !when.some((own) => own === one));
  return {
    severity: 'no-failover',
    symptoms: [{ harm: 'outage', when, unless, lastsUntilHeal: true }],
    rulesOut: 'rto',
    rulesOutIn: when,
    rulesOutUnless: unless,
  };
}

/** "db3 or the site west" */
function nameLosses(losses: readonly Loss[], { nodes }: Configuration): string {
  const names = losses.map(({ site, programs }) =>
    site === undefined ? formatNodes(nodes.filter(({ name }) => programs.includes(name))) : `the site ${site}`,
  );
  return formatAnyOf(new Set(names.toSorted()));
}

/** The line that puts a node in the lost site. */
function findSiteLine({ programs }: Loss, { sites }: Configuration): Setting | undefined {
  const node = programs.findLast((one) => sites?.ofPatroni[one] !== undefined);
  return node === undefined ? undefined : { of: 'node', node, path: ['site'] };
}

function preferRemote(cost: string): Fix {
  return {
    edits: [setDynamic('synchronous_cross_site', 'prefer_remote')],
    preconditions: [
      requirement("You accept that commits stay in the leader's site while no other site has a standby."),
    ],
    isTrade: true,
    cost,
  };
}

const dcsInOneSite = rule('dcs-in-one-site', ({ configuration, promises }) => {
  const losses = listLosses(configuration).filter((loss) => losesQuorum(loss, configuration));
  // A DCS that is too small has a rule of its own.
  if (!losses[0] || promises.dcsSurvivesMember !== true) return undefined;
  const count = countFatalMembers(losses[0], configuration);
  return {
    title: 'The DCS loses its quorum with one site',
    text: `${count} of the ${configuration.dcsMembers} members of the DCS are in the site ${losses[0].site}: without that site the DCS has no quorum, and no node takes writes`,
    cause: { of: 'dcs-members' },
    ...stopWritesIn(losses),
    fix: {
      edits: [
        byHand(
          'spread the members of the DCS over three sites, one member at a time, so that each site has fewer than half',
        ),
      ],
      preconditions: [
        requirement('All members of the DCS are healthy, and you have a snapshot of it.'),
        requirement('Patroni is paused meanwhile, so that the leader stays if the DCS loses its majority.'),
      ],
      cost: 'It takes a host in a third site, which needs no PostgreSQL. Each write to the DCS then waits for another site.',
    },
  };
});

const standbyInLeadersSite = rule('standby-in-leaders-site', ({ configuration }) => {
  const { sites, version } = configuration;
  const losses = listLosses(configuration).filter((loss) => losesStandbys(loss, configuration));
  if (!losses[0] || !sites) return undefined;
  const found = {
    title: "The synchronous standby can be in the leader's site",
    text: `with a leader in ${nameLosses(losses, configuration)}, no node in another site is sure to be a synchronous standby: Patroni then promotes none when the leader's site is lost`,
    cause: sites.crossSite === 'any' ? findSiteLine(losses[0], configuration) : CROSS_SITE,
    ...stopWritesIn(losses),
  };
  const cost = 'Each commit waits for a round trip to another site.';
  if (!losses.some((loss) => losesStandbys(loss, withCrossSite(configuration, 'prefer_remote'))))
    return { ...found, fix: preferRemote(cost) };
  const edits = [
    ...(isSince(version, SITES_SINCE) ? [] : [byHand('upgrade Patroni to 5.0 or later')]),
    byHand(
      'give each node its `site`, and let a node in each other site become the synchronous standby and the leader',
    ),
    setDynamic('synchronous_cross_site', 'prefer_remote'),
  ];
  return {
    ...found,
    cause: found.cause ?? { of: 'dynamic', path: ['synchronous_mode'] },
    fix: { edits, preconditions: [caveat('The link between the sites is fast and stable.')], cost },
  };
});

/** The losses after which strict mode has no standby. Two nodes have none after any, which has a rule of its own. */
function listStrictLosses(configuration: Configuration): Loss[] {
  if (!promisesOf(configuration).writesWithoutNode) return [];
  return listLosses(configuration).filter((loss) => lacksStandby(loss, configuration));
}

const crossSiteNoStandby = rule('cross-site-no-standby', ({ configuration }) => {
  const relaxed = withCrossSite(configuration, 'prefer_remote');
  const losses = listStrictLosses(configuration).filter((loss) => !lacksStandby(loss, relaxed));
  if (losses.length === 0) return undefined;
  const mode = `synchronous_cross_site is ${configuration.sites?.crossSite}`;
  const isAlone = ({ leader }: Loss): boolean =>
    lacksStandby({ leader, programs: [], situation: 'standby-gone' }, configuration);
  const alone = losses.filter(isAlone).map(({ leader }) => leader);
  const found = stopWritesIn(losses);
  return {
    title: 'Strict mode finds no standby in the required site',
    text:
      alone.length > 0
        ? `${mode}, and ${formatNodes(alone)} would have no such standby as the leader: with synchronous_mode_strict, no commit then returns`
        : `${mode}, and without ${nameLosses(losses, configuration)} the leader can have no such standby: with synchronous_mode_strict, no commit then returns`,
    cause: CROSS_SITE,
    ...found,
    ...(alone.length > 0 && { symptoms: [{ harm: 'no-cluster' }, { harm: 'outage', lastsUntilHeal: true }] }),
    fix: preferRemote(
      'While no other site has a standby, the loss of that site too loses commits. Otherwise each commit waits for another site.',
    ),
  };
});

const strictOneSiteLeft = rule('strict-one-site-left', ({ configuration }) => {
  const relaxed = withCrossSite(configuration, 'prefer_remote');
  const losses = listStrictLosses(configuration).filter((loss) => lacksStandby(loss, relaxed));
  if (losses.length === 0) return undefined;
  return {
    title: 'Strict mode has no standby after the loss of a site',
    text: `synchronous_mode_strict, and without ${nameLosses(losses, configuration)} the leader has no standby: no commit returns`,
    ...stopWritesIn(losses),
    fix: {
      edits: [setDynamic('synchronous_mode_strict', false)],
      preconditions: [requirement('Taking writes matters more to you than a second copy of each.')],
      isTrade: true,
      cost: 'While a site is down, new commits are on one disk only. Two nodes outside each site would let you keep strict mode.',
    },
  };
});

const proxiesInOneSite = fileRule('proxies-in-one-site', ({ way }, { configuration }) => {
  const { proxies, poolers } = way;
  const isAllLost = (placed: readonly { host: string }[], { programs }: Loss): boolean =>
    placed.length > 0 && placed.every(({ host }) => programs.includes(host));
  const losses = listLosses(configuration).filter(
    (loss) =>
      // A site with nothing but proxies is that of the applications.
      loss.site !== undefined &&
      loss.programs.some((one) => one.startsWith('patroni')) &&
      (isAllLost(proxies, loss) || isAllLost(poolers, loss)),
  );
  if (!losses[0]) return undefined;
  const program = isAllLost(proxies, losses[0]) ? 'HAProxy' : 'PgBouncer';
  return {
    title: 'All proxies are in one site',
    text: `${program} runs only in the site ${losses[0].site}: without that site, applications reach no node`,
    cause: findSiteLine(losses[0], configuration),
    ...stopWritesIn(losses),
    fix: {
      edits: [byHand(`run ${program} in a second site too, and give the applications both addresses`)],
      preconditions: [caveat('Some of your applications run outside that site.')],
      cost: 'It takes another host, or a place on that of a node.',
    },
  };
});

export const SITE_RULES = [dcsInOneSite, standbyInLeadersSite, crossSiteNoStandby, strictOneSiteLeft, proxiesInOneSite];
