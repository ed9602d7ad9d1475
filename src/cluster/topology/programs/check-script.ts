import type { Check, Probe } from '../../components/keepalived/check.js';
import { PROCESS_MODELS } from '../../components/process-models.js';
import { USUAL_PORTS } from '../../components/usual-ports.js';
import { escaped } from '../custom-haproxy.js';
import type { Program } from './program.js';
import type { RunnerContext } from './runner.js';

/** The script of ours for a check. It is made of numbers, stand-ins and paths that the schema has allowed. */

/** Each prints one of the answers of its kind. `$limit` is `timeout` with its seconds, or nothing. */
const FUNCTIONS = String.raw`yes_if() { $limit "$@" > /dev/null 2>&1 && echo yes || echo no; }
tcp() { yes_if bash -c ": < /dev/tcp/$1/$2"; }
http() {
  local got status=error role=other
  got=$($limit curl --silent --insecure --write-out ' %{http_code}' "$1") || { echo none; return; }
  [[ $got == *' 200' ]] && status=ok
  [[ $got == '{"state": "running"'* ]] && role=replica
  [[ $role == replica && $got =~ \"role\":\ \"(primary|master)\" ]] && role=primary
  echo "$status-$role"
}
recovery() {
  [[ $(yes_if pg_isready -t 0 -h "$1") == yes ]] || { echo none; return; }
  [[ -e $PGDATA/standby.signal ]] && echo replica || echo primary
}
leader() {
  local got
  got=$($limit patronictl list -f tsv 2> /dev/null) || { echo none; return; }
  grep Leader <<< "$got" | cut -f2 | grep -qxF "$1" && echo primary || echo replica
}`;

/** For Compose. */
export function checkScript({ asks, passesOn }: Check, program: Program, context: RunnerContext): string {
  const questions = asks.map((probe) => {
    const limit = 'timeoutS' in probe && probe.timeoutS !== undefined ? `timeout ${probe.timeoutS}` : '';
    return `answers+=("$$(limit='${limit}'; ${commandOf(probe, program, context)})")`;
  });
  const passing = passesOn.map((answers) => escaped(`[[ \${answers[*]} == '${answers}' ]] && exit 0`));
  return ['#!/bin/bash', escaped(FUNCTIONS), 'answers=()', ...questions, ...passing, 'exit 1'].join('\n');
}

/** For a script that is not known: what keeps the way open. */
export function fallbackCheck({ host }: Program, context: RunnerContext): Check {
  if (context.isInContainer('patroni'))
    return {
      asks: [{ kind: 'http', host, port: USUAL_PORTS.rest, path: '/primary', tls: context.hasTls('rest') }],
      passesOn: ['ok-primary'],
    };
  const name = context.isInContainer('haproxy') ? 'haproxy' : 'pgbouncer';
  return { asks: [{ kind: 'process', name }], passesOn: ['yes'] };
}

function commandOf(probe: Probe, program: Program, context: RunnerContext): string {
  switch (probe.kind) {
    case 'http':
      return `http 'http${probe.tls ? 's' : ''}://${context.addressOf(probe.host, probe.port)}:${probe.port}${probe.path}'`;
    case 'tcp':
      return `tcp ${context.addressOf(probe.host, probe.port)} ${probe.port}`;
    case 'ready':
      return `yes_if pg_isready -t 0 -h ${context.addressOf(probe.host, probe.port)} -p ${probe.port}`;
    case 'recovery':
      return `recovery ${context.addressOf(program.host, USUAL_PORTS.postgres)}`;
    case 'leader':
      return `leader ${context.nameMember(program.host)}`;
    case 'process':
      return processCommand(probe, program, context);
  }
}

const PORTS = { ...USUAL_PORTS, patroni: USUAL_PORTS.rest, keepalived: undefined };

/** In another container of the host, a process shows by its port, at which the kernel answers even while it hangs. */
function processCommand(
  { name, port = PORTS[name] }: Extract<Probe, { kind: 'process' }>,
  { host }: Program,
  context: RunnerContext,
): string {
  if (port !== undefined && !context.isInContainer(name === 'postgres' ? 'patroni' : name))
    return `tcp ${context.addressOf(host, port)} ${port}`;
  return `yes_if pgrep ${name === 'patroni' ? escaped(PROCESS_MODELS.patroni.pgrep) : `-x ${name}`}`;
}
