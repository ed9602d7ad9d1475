import { execa } from 'execa';
import { ExitCode } from '../core/errors.js';

const setUp = () => execa('npm', ['run', '-s', 'setup'], { stdio: 'inherit' });

/** The generators and benchmarks: `npm run tool -- NAME ARGUMENT…`. Each one runs when it is imported. */
const TOOLS: Record<string, () => Promise<unknown>> = {
  schema: () => import('../scenario/file/generate-schema.js').then(() => import('./package/write-known-names.js')),
  table: () => import('./tables/scenario-table.js'),
  releases: () => import('./tables/release-table.js'),
  shapes: () => import('./tables/usual-shapes.js'),
  'track-record': () => import('./tables/track-record/main.js'),
  example: () => setUp().then(() => import('./example/renew.js')),
  timings: () => setUp().then(() => import('./tables/timings/main.js')),
  frameworks: () => setUp().then(() => import('./tables/frameworks/main.js')),
  bench: () => setUp().then(() => import('./bench/main.js')),
  'watch-check': () => import('./bench/watch/main.js'),
  'queue-load': () => import('./bench/queue-load.js'),
};

// The tool reads the remaining arguments.
const [name = 'none'] = process.argv.splice(2, 1);
if (Object.hasOwn(TOOLS, name)) await TOOLS[name]?.();
else {
  process.stderr.write(`error: expected a tool (${Object.keys(TOOLS).join(', ')}), got ${name}\n`);
  process.exitCode = ExitCode.usage;
}
