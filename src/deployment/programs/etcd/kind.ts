import type { ProgramKind, Sample } from '../../program-kind.js';
import { settingOf } from '../../../cluster/topology/programs/etcd/file.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { parseFlags, pickVariables } from './command-line.js';
import { parseEtcdLaunch, TIMERS } from './source.js';
import { collectEtcd } from './collect.js';
import { translateEtcd } from './translate.js';
import { UNIT, VARIABLES, YAML, hasAll, hasForm, withoutComments } from '../../file-forms.js';
import { hasFlag } from '../../../cluster/topology/programs/etcd/flags.js';

const ADDRESS_KEY = /^(initial-cluster|(listen|advertise)-client-urls|listen-peer-urls)$/;
const MEMBER_VARIABLE = /^ETCD_((LISTEN|ADVERTISE)_CLIENT_URLS|LISTEN_PEER_URLS|NAME)$/;
const ADDRESS_IN_UNIT = /(initial.cluster|(listen|advertise).client.urls)[= ]/i;

export const ETCD_KIND: ProgramKind = {
  name: 'etcd',
  detect: isEtcdFile,
  collect: collectEtcd,
  complete: async (given, read) => {
    const path = scalarText(
      settingOf([...pickVariables(given.env), ...parseFlags(given.args ?? [])], 'config-file')?.value,
    );
    const launch = { ...given, files: path ? await read(path) : [] };
    return (await parseEtcdLaunch(launch)).settings.length > 0 ? [launch] : [];
  },
  translate: translateEtcd,
};

export function isEtcdFile(file: Sample): boolean {
  const { name, text } = file;
  const isUnit = /^\[Service\]/m.test(text) && ADDRESS_IN_UNIT.test(withoutComments(text)) && hasForm(UNIT, name, text);
  return isUnit || isEtcdYaml(file) || hasMemberVariables(file);
}

/** Applications have keys such as `heartbeat-interval` too, so a timer alone proves nothing. */
function isEtcdYaml({ name, text, keys }: Sample): boolean {
  const hasTimers = name.includes('etcd') ? keys.some((key) => TIMERS.includes(key)) : hasAll(keys, ...TIMERS);
  const isExcerpt = hasTimers && keys.every((key) => hasFlag(key));
  return (isExcerpt || keys.some((key) => ADDRESS_KEY.test(key))) && hasForm(YAML, name, text);
}

/** An application's .env may start a single etcd for its developers. */
function hasMemberVariables({ name, text: whole }: Sample): boolean {
  const text = withoutComments(whole).replaceAll(/^\[(?!Service)[\w ]+\]|\\\n/gm, '');
  const names = [...text.matchAll(/^[ \t]*(?:export\s+)?(\w+)[ \t]*=/gm)].map(([, one = '']) => one);
  if (!names.some((one) => MEMBER_VARIABLE.test(one)) || names.some((one) => /^(PATRONI|PG|POSTGRES)/.test(one)))
    return false;
  const hasPeers = /ETCD_INITIAL_CLUSTER *=.*,/.test(text);
  const isOnlyEtcd = names.every((one) => /^(ETCD|DAEMON_ARGS$)/.test(one));
  const isPrivate = VARIABLES.name.test(name) && !/ADVERTISE.*:\/\/(?!localhost|127\.|0\.)/.test(text);
  return (name.includes('etcd') || hasPeers || (isOnlyEtcd && !isPrivate)) && hasForm(VARIABLES, name, text);
}
