import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import {
  flagOf,
  formatUrls,
  parseUrls,
  settingOf,
  textOf,
  withFlag,
} from '../../../cluster/topology/programs/etcd/file.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import type { Findings } from '../../../cluster/source/section.js';
import { placeOf, type Written } from './source.js';

const WHY =
  'assumed: as in a cluster that has grown or found its members since; the twin starts them together as a new one';

/** A member of a cluster with a history, with its file in stand-ins. */
interface Starter {
  host: string;
  name: string;
  settings: Written[];
}

/**
 * etcd reads the `initial-` and `discovery` settings only at its first start. Those of a running cluster tell how each
 * member joined, and no cluster can start from them. Returns the files with which all start at once.
 */
export function asNewCluster(members: readonly Starter[], findings: Findings): Written[][] {
  const urlsOf = ({ host, settings }: Starter): string => {
    const [{ scheme = 'http' } = {}] = parseUrls(textOf(settings, 'listen-peer-urls'));
    return (
      textOf(settings, 'initial-advertise-peer-urls') ?? `${scheme}://${addressStandIn(host)}:${USUAL_PORTS.etcdPeer}`
    );
  };
  const list = members.flatMap((one) => parseUrls(urlsOf(one)).map((url) => ({ ...url, name: one.name })));
  const token = members.map(({ settings }) => textOf(settings, 'initial-cluster-token')).find(Boolean);
  return members.map((member) => {
    const note = (setting: Written | undefined, was: string): void => {
      if (setting) findings.changes.push({ at: placeOf(setting), was, why: WHY, kind: 'ignored' });
    };
    const dropped = member.settings.filter((one) => flagOf(one)?.startsWith('discovery'));
    for (const setting of dropped) note(setting, flagOf(setting) ?? '');
    const wanted = {
      name: member.name,
      'initial-advertise-peer-urls': urlsOf(member),
      'initial-cluster': formatUrls(list),
      'initial-cluster-state': 'new',
      ...(token !== undefined && { 'initial-cluster-token': token }),
    };
    const sorted = (text = ''): string => text.split(',').toSorted().join();
    return Object.entries(wanted).reduce(
      (settings, [flag, value]) => {
        if (sorted(textOf(settings, flag) ?? (value === 'new' ? value : '')) === sorted(value)) return settings;
        note(settingOf(settings, flag) ?? settings[0], flag);
        return withFlag(settings, flag, value);
      },
      member.settings.filter((one) => !dropped.includes(one)),
    );
  });
}
