import { UsageError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import { runHelper } from '../../infra/docker/helper-container.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { UNVERIFIED, VERIFIED } from '../../cluster/components/haproxy/tls-checks.js';
import { ADDRESS_STAND_IN } from '../../cluster/topology/programs/stand-ins.js';

/**
 * Has HAProxy check a file. `places` has the user's file and line for each of its own lines.
 * @throws UsageError `HAPROXY_REFUSED` with HAProxy's words and the user's line.
 */
export async function checkHaproxy(
  engine: Engine,
  image: string,
  text: string,
  { file, places }: { file: string; places: readonly string[] },
): Promise<void> {
  // Only a running stack has the file of the authority, and addresses for the stand-ins.
  const encoded = Buffer.from(
    `${text.replaceAll(VERIFIED, UNVERIFIED).replaceAll(ADDRESS_STAND_IN, '127.0.0.1')}\n`,
  ).toString('base64');
  const script = `
    echo ${encoded} | base64 -d > /tmp/own.cfg
    # This container has no network, and some releases refuse a name server that they have no route to.
    sed 's/parse-resolv-conf/nameserver none 127.0.0.1:53/' /opt/haproxy/common.cfg > /tmp/common.cfg
    haproxy -c -f /tmp/own.cfg -f /tmp/common.cfg 2>&1 && echo accepted || true`;
  const said = await runHelper(engine.docker, { image, runId: runLabelOf(newRunOwner(false)), script });
  if (/^accepted$/m.test(said)) return;
  throw new UsageError([`HAProxy refuses ${file}:`, ...problemsIn(said, file, places)].join('\n'), {
    code: 'HAPROXY_REFUSED',
    hint: 'Correct the file; `haproxy -c -f FILE` on your proxy shows whether its version accepts the line.',
  });
}

const SUMMARY = /Fatal errors found|Error\(s\) found/;

/** HAProxy's alerts with the user's lines: "haproxy.cfg:12: unknown keyword …". Without an alert, all that it said. */
export function problemsIn(said: string, file: string, places: readonly string[] = []): string[] {
  const alerts = said.split('\n').flatMap((line) => /\[ALERT\][^:]*: (?:config : )?(.*)/.exec(line)?.[1] ?? []);
  const problems = alerts
    .filter((alert) => !SUMMARY.test(alert))
    .map((alert) => alert.replace(/^(?:parsing )?\[[^\]]*:(\d+)\]\s*:?\s*/, '/tmp/own.cfg:$1: '))
    .map((alert) =>
      alert.replace(
        /\/tmp\/own\.cfg(:\d+)?/g,
        (_all, line: string = '') => places[Number(line.slice(1)) - 1] ?? file + line,
      ),
    );
  return problems.length > 0 ? problems : [said.trim()];
}
