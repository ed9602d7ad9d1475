import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** After `npm start` in a clone: how to get the command that the run has just suggested. Empty if it is there. */
export function pathHint(environment: NodeJS.ProcessEnv): string {
  const { npm_package_name: name, npm_lifecycle_event: script, PATH = '' } = environment;
  if (name !== 'patroni-chaos' || script !== 'start') return '';
  if (PATH.split(delimiter).some((folder) => existsSync(join(folder, name)))) return '';
  return (
    '\nTo put patroni-chaos on your PATH:\n' +
    '  npm install --global --prefix ~/.local . && export PATH="$HOME/.local/bin:$PATH"\n'
  );
}
