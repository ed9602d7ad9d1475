import { isDcs } from '../../cluster/components/dcs-models.js';
import { listTableRows, type ClusterTable } from '../../cluster/topology/cluster-table.js';
import { formatList } from '../../core/words.js';
import { coded, soft, strong, type Block } from './document/model.js';

type Configurations = readonly { name: string; table: ClusterTable | undefined }[];

/** A terminal has shown the tables before the run. */
export function clusterSection(configurations: Configurations): Block {
  const blocks = drawTables(configurations);
  return blocks && { id: 'cluster', title: 'The cluster that was tested', foldedIn: ['markdown', 'terminal'], blocks };
}

/** Draws the table of each configuration that has one. Equal tables are drawn once, and different ones have names. */
export function drawTables(configurations: Configurations): Block[] | false {
  const groups = [...Map.groupBy(configurations, ({ table }) => JSON.stringify(table)).values()];
  const tables = groups.flatMap((same) =>
    same[0]?.table ? { table: same[0].table, names: new Set(same.map(({ name }) => name)) } : [],
  );
  if (tables.length === 0) return false;
  const steps = new Set(tables.flatMap(({ table }) => table.assumedHaproxy ?? []));
  return [
    tables.map(({ table, names }) => [
      groups.length > 1 && strong(formatList([...names])),
      { rows: listTableRows(nameDcsMembers(table)) },
    ]),
    soft(coded(['The programs of a host die together. ? marks a guess.', ...steps].join(' '))),
  ];
}

/** Gives each member of the DCS the name that it has in the rest of a page, and in `logs/`. */
function nameDcsMembers(table: ClusterTable): ClusterTable {
  const hosts = table.hosts.map((host) => ({
    ...host,
    programs: host.programs.map((one) => {
      const member = one.id.replace(/^dcs/, one.program);
      const isOfDcs = isDcs(one.program);
      return isOfDcs && member !== host.name ? { ...one, member } : one;
    }),
  }));
  return { ...table, hosts };
}
