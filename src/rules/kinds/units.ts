import { formatList } from '../../core/words.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand, setByHand, setUnit, type Edit } from '../../cluster/source/edit.js';
import { WATCHDOG_OPTION } from '../../cluster/source/facts.js';
import { inLayout, type FileNode, type Files } from '../../deployment/files.js';
import { caveat, requirement, type Fix } from '../../deployment/fix.js';
import type { Unit } from '../../cluster/topology/layout.js';
import { downtimeMs, racesKey, sparesPostgres, SUPERVISOR_MS, usesWatchdog } from '../../cluster/topology/twin/unit.js';
import { formatBound } from '../../core/units.js';
import { inAnyDrill, fileRule, type Found, type Subject, type Symptom } from '../rule.js';

type Supervised = FileNode & { unit: Unit };

/** That of Patroni's own unit (extras/startup-scripts/patroni.service), and Kubernetes' default. */
export const USUAL_STOP_MS = 30_000;

export const NO_DEVICE = { subject: 'the watchdog device', assumed: 'the hosts have none', option: WATCHDOG_OPTION };
const NO_OTHER_MANAGER = caveat(
  'No configuration management would remove the drop-in. Otherwise make the change there.',
);

function withUnit({ nodes }: Files, isWanted: (node: Supervised) => boolean): Supervised[] {
  return nodes.filter((node): node is Supervised => node.unit !== undefined).filter(isWanted);
}

/** "patroni.service on db1 and db2" */
function formatUnits({ names }: Files, nodes: readonly FileNode[]): string {
  return `${formatList(nodes.map(({ name }) => names[`${name}.unit`] ?? "Patroni's unit"))} on ${formatNodes(nodes)}`;
}

function staysDown({ unit }: Supervised): boolean {
  return !Number.isFinite(downtimeMs(unit));
}

/** What keeps a killed Patroni down: a setting in words, the path of its line, and the edits that end it. */
function findDelays(node: Supervised): { text: string; path: string; edits: Edit[] }[] {
  const { restart, restartDelayMs, sleepMs = 0, isOverruled } = node.unit;
  const ofStatus = {
    text: 'an exit status that prevents a restart after SIGKILL',
    path: 'unit.isOverruled',
    edits: [byHand("remove SIGKILL from the exit statuses in Patroni's unit, and reload systemd")],
  };
  const ofPolicy = {
    text: `Restart=${restart}`,
    path: 'unit.restart',
    edits: [setUnit(node, 'Restart', 'on-failure')],
  };
  const ofSleep = {
    text: `a sleep of ${formatBound(sleepMs)} before each restart`,
    path: 'unit.sleepMs',
    edits: sleepMs > SUPERVISOR_MS ? [byHand("remove the sleep from Patroni's unit, and reload systemd")] : [],
  };
  const ofDelay = {
    text: `RestartSec=${formatBound(restartDelayMs)}`,
    path: 'unit.restartDelayMs',
    edits: restartDelayMs > SUPERVISOR_MS ? [setUnit(node, 'RestartSec', 1)] : [],
  };
  const waits = sleepMs > restartDelayMs ? [ofSleep, ofDelay] : [ofDelay, ofSleep];
  return staysDown(node) ? [isOverruled ? ofStatus : ofPolicy, ...waits] : waits;
}

/** "patroni.service on db1 and db2 has Restart=no", with its line and the fix. */
function describeRestart(
  files: Files,
  nodes: readonly Supervised[],
  first: Supervised,
): Pick<Found, 'text' | 'cause'> & { fix: Fix } {
  const settings = nodes.flatMap((node) => findDelays(node)[0]?.text ?? []);
  const edits = nodes.flatMap(findDelays).flatMap((delay) => delay.edits);
  return {
    text: `${formatUnits(files, nodes)} has ${formatList(settings)}`,
    cause: inLayout(first, findDelays(first)[0]?.path ?? 'unit.restart'),
    fix: {
      // A step by hand is the same for each node.
      edits: [...new Map(edits.map((edit) => [JSON.stringify(edit), edit])).values()],
      preconditions: [caveat('Nothing relies on a crashed Patroni staying down, such as an alert.'), NO_OTHER_MANAGER],
      cost: 'A crash of Patroni shows only in the journal. Against one that hangs, or cannot start again, only a watchdog helps.',
    },
  };
}

const WAITS_FOR_UNIT: Symptom = { harm: 'outage', when: ['unit-decides'] };

/** The key can expire ttl − loop_wait after the kill. A watchdog is in time only with a margin above loop_wait. */
function warnOfSecondPrimary(
  files: Files,
  { configuration: { patroni, isStandbyCluster }, promises }: Subject,
): Found | undefined {
  const { ttlMs, loopWaitMs } = patroni;
  const findMarginMs = ({ watchdog }: FileNode): number => {
    if (!watchdog || usesWatchdog(watchdog) !== true) return -Infinity;
    return watchdog.safetyMargin === -1 ? ttlMs / 2 : watchdog.safetyMargin * 1000;
  };
  const nodes = withUnit(
    files,
    (node) =>
      node.mayLead &&
      sparesPostgres(node.unit) &&
      racesKey(downtimeMs(node.unit), patroni) &&
      findMarginMs(node) <= loopWaitMs,
  );
  const [first] = nodes;
  if (!first || isStandbyCluster || files.nodes.filter(({ mayLead }) => mayLead).length < 2) return undefined;
  const isUnfenced = nodes.some((node) => findMarginMs(node) < 0);
  const knowsWatchdog = nodes.some((node) => !node.watchdog || usesWatchdog(node.watchdog) !== undefined);
  // With equal times, the promotion itself makes the successor come too late.
  const outlivesKey = (node: Supervised): boolean =>
    downtimeMs(node.unit) > ttlMs - loopWaitMs && findMarginMs(node) < loopWaitMs;
  const rulesOut = !promises.keepsWrites && nodes.some(outlivesKey);
  const harm = promises.keepsWrites ? 'and the old one serves stale reads' : 'and writes to the old one are lost';
  const restart = describeRestart(files, nodes, first);
  const harms = (['split-brain', 'loss'] as const).map((kind): Symptom => ({
    harm: kind,
    when: ['patroni-dies'],
    ...(promises.keepsWrites && { isExpected: false }),
  }));
  return {
    ...restart,
    title: 'A killed Patroni leaves PostgreSQL running',
    severity: promises.keepsWrites ? 'outage' : 'data-loss',
    text: `${restart.text} and leaves PostgreSQL running: when the leader's Patroni crashes or is killed, a replica is promoted beside it. ${isUnfenced ? 'Without a watchdog there are' : 'Until the watchdog fires there can be'} two primaries, ${harm}`,
    symptoms: [...harms, WAITS_FOR_UNIT],
    rulesOut: rulesOut ? 'one-primary' : undefined,
    restsOn: rulesOut && !knowsWatchdog ? NO_DEVICE : undefined,
  };
}

/** Writes wait for the restart, or for the failover if that is sooner. Only a run shows a wait for the restart alone. */
function warnOfOutage(files: Files, { configuration, objectives: { rtoMs = Infinity } }: Subject): Found | undefined {
  const { patroni, estimateMs = 0 } = configuration;
  const nodes = withUnit(files, ({ mayLead, unit }) => mayLead && downtimeMs(unit) > SUPERVISOR_MS);
  const [first] = nodes;
  if (!first || estimateMs <= rtoMs) return undefined;
  const failsOver = nodes.some(({ unit }) => racesKey(downtimeMs(unit), patroni));
  const restart = describeRestart(files, nodes, first);
  return {
    ...restart,
    title: 'A killed Patroni is not restarted in time',
    severity: 'outage',
    text: `${restart.text}: when the leader's Patroni crashes or is killed, writes wait for ${nodes.every(staysDown) ? 'a failover' : 'its restart or a failover'}`,
    symptoms: [WAITS_FOR_UNIT],
    ...(failsOver ? { rulesOut: 'rto', rulesOutIn: ['unit-decides'], isEstimate: true } : { isGuess: true }),
  };
}

/** One line of the unit mends both, so they are one warning. */
const noRestart = fileRule('unit-no-restart', (files, subject) => {
  const [ofPrimaries, ofOutage] = [warnOfSecondPrimary(files, subject), warnOfOutage(files, subject)];
  if (!ofPrimaries || ofPrimaries.rulesOut || !ofOutage) return ofPrimaries ?? ofOutage;
  const { rulesOut, rulesOutIn, isEstimate } = ofOutage;
  return { ...ofPrimaries, rulesOut, rulesOutIn, isEstimate };
});

/** A crash stops a unit with BindsTo. With the other keys, it takes a stop or a restart of the program, also an automatic one. */
const tiedUnit = fileRule('unit-tied', (files, { promises, objectives }) => {
  const nodes = withUnit(files, ({ mayLead, unit }) => mayLead && unit.tiedTo !== undefined);
  const [first] = nodes;
  if (!first?.unit.tiedTo) return undefined;
  const { program, by } = first.unit.tiedTo;
  const [isOfDcs, name] = [program === 'dcs', program === 'dcs' ? 'the DCS' : 'the proxy'];
  const endsFailsafe = isOfDcs && promises.writesWithoutDcs && objectives.rtoMs !== undefined;
  const restsOn = {
    subject: 'the units of the DCS',
    assumed: 'systemd stops or restarts them when the DCS fails',
    option: '--accept unit-tied=REASON',
  };
  return {
    title: 'systemd stops Patroni together with another program',
    severity: 'outage',
    text: `${formatUnits(files, nodes)} has ${by}= with the unit of ${name}: when that unit is stopped or restarted on the leader's host, even after a crash, systemd shuts Patroni and PostgreSQL down too${endsFailsafe ? ', so failsafe mode keeps no leader' : ''}`,
    cause: inLayout(first, 'unit.tiedTo'),
    symptoms: [
      { harm: 'outage', when: isOfDcs ? ['dcs-member-gone', 'dcs-gone'] : ['proxy-lost'], unless: ['host-lost'] },
    ],
    ...(endsFailsafe && { rulesOut: 'rto', rulesOutIn: ['dcs-gone'], ...(by !== 'BindsTo' && { restsOn }) }),
    fix: {
      edits: [byHand(`replace ${by}= with Wants= in Patroni's unit on ${formatNodes(nodes)}, and reload systemd`)],
      preconditions: [caveat(`No procedure of yours stops Patroni by stopping ${name}.`)],
      cost: `Patroni also starts if ${name} on its host does not.`,
    },
  };
});

const otherNotEnabled = fileRule('program-not-enabled', ({ deployment }) => {
  const { disabledUnits = [] } = deployment.patroni;
  if (!disabledUnits[0]) return undefined;
  const units = [...new Set(disabledUnits.map(({ unit }) => unit))].map((unit) => ({
    unit,
    hosts: formatList(disabledUnits.flatMap((one) => (one.unit === unit ? one.host : []))),
  }));
  return {
    title: 'A program of the cluster does not start at boot',
    severity: disabledUnits.some(({ isNeeded }) => isNeeded) ? 'outage' : 'advice',
    text: `${units.map(({ unit, hosts }) => `${unit} on ${hosts} is not enabled`).join('; ')}: after a reboot, such a program stays down until a person starts it`,
    fix: {
      edits: units.map(({ unit, hosts }) => byHand(`run \`systemctl enable ${unit}\` on ${hosts}`)),
      preconditions: [requirement('You do not keep it off on purpose, and no cluster manager or script starts it.')],
      cost: 'Nothing restarts now. The program starts with its host.',
    },
  };
});

const notEnabled = fileRule('unit-not-enabled', (files) => {
  const nodes = withUnit(files, ({ unit }) => unit.startsAtBoot === false);
  if (!nodes[0]) return undefined;
  const isOfAll = files.nodes.every((node) => !node.mayLead || nodes.some(({ name }) => name === node.name));
  const harm = isOfAll
    ? 'after one loss of power the entire cluster stays down'
    : 'after a reboot the node stays out of the cluster';
  return {
    title: 'Patroni does not start at boot',
    severity: isOfAll ? 'outage' : 'advice',
    text: `${formatUnits(files, nodes)} is not enabled: ${harm} until a person starts Patroni`,
    cause: inLayout(nodes[0], 'unit.startsAtBoot'),
    fix: {
      edits: nodes.map((node) => setUnit(node, 'enabled', true)),
      preconditions: [caveat('You do not keep it off on purpose, to look at a host before it rejoins.')],
      isTrade: true,
      cost: 'A former leader rejoins by itself, and a rewind then discards the writes that only it has.',
    },
  };
});

/** `mixed` gets no warning: it signals Patroni alone, and kills only a PostgreSQL that Patroni has left behind. */
const killsPostgres = fileRule('unit-kill-mode', (files, { promises }) => {
  const nodes = withUnit(files, ({ unit }) => unit.killMode === 'control-group');
  if (!nodes[0]) return undefined;
  // Without a watchdog, nothing else would end a PostgreSQL that has lost its Patroni.
  const isFenced = nodes.every(({ watchdog }) => watchdog && usesWatchdog(watchdog));
  return {
    title: "systemd signals PostgreSQL's processes itself",
    severity: promises.keepsWrites ? 'outage' : 'data-loss',
    text: `${formatUnits(files, nodes)} has KillMode=control-group: systemd signals all of PostgreSQL's processes whenever Patroni stops or crashes, also in a paused cluster, so the WAL senders can end before the last WAL is sent`,
    cause: inLayout(nodes[0], 'unit.killMode'),
    symptoms: isFenced ? [{ harm: 'outage', when: ['patroni-dies'] }] : [],
    fix: {
      edits: nodes.map((node) => setUnit(node, 'KillMode', isFenced ? 'process' : 'mixed')),
      preconditions: [NO_OTHER_MANAGER],
      cost: isFenced
        ? 'PostgreSQL outlives a Patroni that cannot start again, and then only the watchdog fences it.'
        : 'Unless the node gets a watchdog too, it has `mixed`: systemd still kills a PostgreSQL that Patroni leaves running.',
    },
  };
});

const shortStop = fileRule('unit-stop-timeout', (files) => {
  const nodes = withUnit(files, ({ unit }) => (unit.stopTimeoutMs ?? USUAL_STOP_MS) < USUAL_STOP_MS);
  if (!nodes[0]) return undefined;
  const limits = formatList(nodes.map(({ unit }) => formatBound(unit.stopTimeoutMs ?? 0)));
  return {
    title: 'Patroni gets too little time to stop',
    severity: 'outage',
    text: `${formatUnits(files, nodes)} gives Patroni ${limits} to stop: if the last checkpoint takes longer, Patroni is killed before it gives up the leader key, and the failover waits for ttl`,
    cause: inLayout(nodes[0], 'unit.stopTimeoutMs'),
    fix: {
      edits: nodes.map((node) => setUnit(node, 'TimeoutStopSec', 90)),
      preconditions: [caveat('A checkpoint of your leader takes less than 90 s.'), NO_OTHER_MANAGER],
      cost: 'A stop or a reboot can take up to 90 s.',
    },
  };
});

/** Nodes on which no command can make a watchdog device. */
export function withoutDriver(nodes: readonly FileNode[]): Edit[] {
  const lacking = nodes.filter(({ watchdog }) => watchdog?.device === 'no-driver');
  if (lacking.length === 0) return [];
  const where = formatNodes(lacking);
  return [byHand(`give ${where} a watchdog device (softdog cannot be loaded there)`)];
}

/** Whether a node runs in a container that is given no watchdog device. */
export function isWithoutPassedDevice({ watchdog }: FileNode): boolean {
  return watchdog?.device === 'not-passed';
}

function stopRequiring(nodes: readonly FileNode[]): Fix {
  return {
    edits: [setByHand({ 'watchdog.mode': 'automatic' }, `on ${formatNodes(nodes)}, and restart Patroni there`)],
    preconditions: [
      requirement('You do not start the containers with `devices` or `privileged` from a file that was not audited.'),
    ],
    cost: 'Nothing fences a leader whose Patroni hangs. A device from `devices` would, but it resets the entire Docker host.',
  };
}

/** "on db1 the device is missing" */
export function describeDevices({ names }: Files, nodes: readonly FileNode[]): string {
  const denied = nodes.filter(({ watchdog }) => watchdog?.device === 'denied');
  const enclosed = nodes.filter(isWithoutPassedDevice);
  const missing = nodes.filter((node) => !denied.includes(node) && !enclosed.includes(node));
  const owner = names[`${denied[0]?.name}.watchdog`];
  return formatList([
    ...(missing.length > 0 ? [`there is no device on ${formatNodes(missing)}`] : []),
    ...(enclosed.length > 0 ? [`Compose passes no device to ${formatNodes(enclosed)}`] : []),
    ...(denied.length > 0
      ? [`Patroni's user cannot open the device on ${formatNodes(denied)}${owner ? ` (${owner})` : ''}`]
      : []),
  ]);
}

/** In the other modes Patroni leads without it, which `no-watchdog` reports. */
const noDevice = fileRule('watchdog-device', (files) => {
  const able = files.nodes.filter(({ mayLead }) => mayLead);
  const nodes = able.filter(({ watchdog }) => watchdog?.mode === 'required' && !usesWatchdog(watchdog));
  if (!nodes[0]) return undefined;
  const manual = withoutDriver(nodes);
  const enclosed = nodes.filter(isWithoutPassedDevice);
  return {
    title: 'The required watchdog cannot be used',
    severity: 'no-failover',
    text: `the watchdog is required, but ${describeDevices(files, nodes)}: Patroni does not let such a node become the leader`,
    cause: inLayout(nodes[0], 'watchdog'),
    logged: /nodes\.\w+\.watchdog/,
    symptoms: [...inAnyDrill('no-lead', 'no-cluster'), { harm: 'outage', when: ['leader-gone'], lastsUntilHeal: true }],
    rulesOut: able.length - nodes.length < 2 ? 'rto' : undefined,
    fix:
      enclosed.length > 0
        ? stopRequiring(enclosed)
        : {
            edits: manual.length > 0 ? manual : nodes.map((node) => setUnit(node, 'device', 'usable')),
            preconditions: [
              caveat("No other program uses the device, such as systemd's RuntimeWatchdogSec."),
              NO_OTHER_MANAGER,
            ],
            cost: 'Once the node is the leader, its host is reset if Patroni hangs.',
          },
  };
});

export const UNIT_RULES = [noRestart, tiedUnit, noDevice, killsPostgres, shortStop, notEnabled, otherNotEnabled];
