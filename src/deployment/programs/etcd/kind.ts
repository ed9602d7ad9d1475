import type { ProgramKind } from '../../program-kind.js';
import { settingOf } from '../../../cluster/topology/programs/etcd/file.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { parseFlags, pickVariables } from './command-line.js';
import { parseEtcdLaunch } from './source.js';
import { collectEtcd } from './collect.js';
import { isEtcdFile } from './detect.js';
import { translateEtcd } from './translate.js';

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
