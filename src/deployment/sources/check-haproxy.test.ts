import { expect, it } from 'vitest';
import { problemsIn } from './check-haproxy.js';

it("names the lines of the user's file for what HAProxy refuses", () => {
  const said = [
    '[NOTICE]   (8) : haproxy version is 3.0.11-1',
    "[ALERT]    (8) : config : parsing [/tmp/own.cfg:4] : unknown keyword 'balnce' in 'listen' section",
    "[ALERT]    (8) : config : [/tmp/own.cfg:6] : 'server postgres_rw/patroni2' : unknown keyword 'fal'",
    '[ALERT]    (8) : config : Error(s) found in configuration file : /tmp/own.cfg',
    '[ALERT]    (8) : config : Fatal errors found in configuration.',
  ].join('\n');
  expect(problemsIn(said, 'haproxy.cfg')).toEqual([
    "haproxy.cfg:4: unknown keyword 'balnce' in 'listen' section",
    "haproxy.cfg:6: 'server postgres_rw/patroni2' : unknown keyword 'fal'",
  ]);
  expect(problemsIn('no such image\n', 'haproxy.cfg')).toEqual(['no such image']);
});
