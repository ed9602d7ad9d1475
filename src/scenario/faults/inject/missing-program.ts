import type { Prepare, FaultContext, Injection } from '../fault.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { execute } from '../../../infra/remote/remote.js';
import { whileTrue } from '../lapse.js';
import { timed } from '../timing.js';
import type { ProgramName } from '../kinds/missing-program.js';

export const prepareMissingProgram: Prepare<'missing-program'> = (nodes, { program }, context) =>
  nodes.map((node) => setAside(node, program, context));

/** Renames a program of PostgreSQL, so that it cannot be started. A running process is not affected. */
export function setAside(node: StackNode, program: ProgramName, context: FaultContext): Injection {
  const { remoteOf, clock } = context;
  const run = async (script: string) => {
    const { atMs, uncertaintyMs } = await timed(clock, () => execute(remoteOf(node.ref), shell(script)));
    await execute(remoteOf(node.ref), shell(`! "$(cat ${noteOf(program)})" --version 2>/dev/null`));
    return { atMs, uncertaintyMs, text: `${program} cannot be started` };
  };
  return {
    node,
    undo: {
      undo: 'execute',
      ref: node.ref,
      node: node.name,
      command: shell(putBack(program)),
      proof: `${program} is in its place`,
    },
    inject: () => run(rename(program)),
    lapse: whileTrue(node, context, `[ ! -e "$(cat ${noteOf(program)})" ]`, `${program} was back in its place`),
    // A container that was only started again still lacks it. One of a newer image has it.
    again: () => run(`[ ! -e ${noteOf(program)} ] || exit 0${rename(program)}`),
  };
}

/** Where a node notes which file was renamed. */
function noteOf(program: ProgramName): string {
  return `/var/tmp/patroni-chaos-${program}`;
}

/**
 * The programs of PostgreSQL are beside postgres. In images that are built on Debian's packages, psql and others in the
 * PATH are links to pg_wrapper. The note comes first: without it the program would not be found again.
 */
function rename(program: ProgramName): string {
  return `
path="$(dirname "$(readlink -f "$(command -v postgres || command -v psql)")")/${program}"
[ -x "$path" ]
echo "$path" > ${noteOf(program)}
mv "$path" "$path.set-aside"`;
}

function putBack(program: ProgramName): string {
  return `
[ -e ${noteOf(program)} ] || exit 0
path=$(cat ${noteOf(program)})
[ ! -e "$path.set-aside" ] || mv "$path.set-aside" "$path"
[ -x "$path" ]
rm ${noteOf(program)}`;
}

function shell(script: string): string[] {
  return ['sh', '-ec', script];
}
