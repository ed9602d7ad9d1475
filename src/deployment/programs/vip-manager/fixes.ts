import { formatList } from '../../../core/words.js';
import { byHand, setByHand, type Edit } from '../../../cluster/source/edit.js';
import { type Files, hasRestTls } from '../../files.js';
import { requirement, type Fix } from '../../fix.js';
import { NOT_OVERRULED } from '../../hop.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import {
  settingOf,
  STRICT_RELEASE,
  type VipManagerConfig,
} from '../../../cluster/components/vip-manager/config-file.js';
import { findRestUrl, groupHosts } from '../vip/endpoints.js';

export const PATRONI_RELEASE = '2.8';
/** Since this release, the `etcd-*-file` settings also apply to Patroni's REST API. */
const REST_TLS_RELEASE = '4.0';

export function renameSettings({ oldNames }: VipManagerConfig): Edit {
  const pairs = formatList(oldNames.map(({ value }) => `\`${value}\` to \`${settingOf(value)}\``));
  return byHand(`rename ${pairs}, and restart vip-manager`);
}

/**
 * Has each vip-manager ask its own Patroni. Before 5.0 it keeps the address while Patroni does not answer, so a stopped
 * leader would share it with its successor. Source: checker/patroni_leader_checker.go.
 */
export function followPatroni(files: Files, manager: VipManagerConfig): Fix {
  const hasTls = files.nodes.some(hasRestTls);
  const { version, dcsType } = manager;
  const least = dcsType.value !== 'patroni' ? STRICT_RELEASE : hasTls ? REST_TLS_RELEASE : PATRONI_RELEASE;
  const isOld = !isSince(version ?? PATRONI_RELEASE, least);
  const { vipManager } = files.deployment.virtualIp;
  const renames = vipManager
    .map(({ config }) => config)
    .filter(({ oldNames }) => oldNames[0])
    .map(renameSettings);
  const values = {
    'dcs-type': 'patroni',
    'trigger-key': '/leader',
    'trigger-value': 200,
    ...(hasTls && { 'etcd-ca-file': '<CA of the REST API>' }),
    ...(files.nodes.some(({ rest }) => rest?.verifyClient) && {
      'etcd-cert-file': '<client certificate for the REST API>',
      'etcd-key-file': '<its key>',
    }),
  };
  return {
    edits: [
      ...new Map(renames.map((edit) => [edit.value, edit])).values(),
      ...(isOld ? [byHand(`install vip-manager ${STRICT_RELEASE} or later`)] : []),
      setByHand(values, 'for each vip-manager'),
      ...groupHosts(files, vipManager, (node) => findRestUrl(files, node)).map(({ value, where }) =>
        setByHand({ 'dcs-endpoints': value }, `on ${where}`),
      ),
      byHand('then restart vip-manager, on the leader last'),
    ],
    preconditions: [
      NOT_OVERRULED,
      requirement('On the leader, curl gets the status 200 from /leader at that endpoint.'),
    ],
    cost: `Sessions may be disconnected once. Since ${STRICT_RELEASE}, the leader loses the address whenever its Patroni does not answer within a second, also during a restart of Patroni.`,
  };
}
