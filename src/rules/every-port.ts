import type { ProxyPort } from '../deployment/programs/haproxy/proxy-ports.js';
import { timeOf } from '../cluster/components/haproxy/file-settings.js';
import { HAPROXY_TIME, haproxyTimeMs } from '../cluster/components/settings-table.js';
import { withPlace } from '../deployment/describe.js';
import type { Edit, Setting } from '../cluster/source/edit.js';
import type { Files } from '../deployment/files.js';
import { bothFixes } from '../deployment/fix.js';
import { promisesOf } from '../verdict/hazards/promises.js';
import { bySeverity, mergeDeadRoutes, type Found, type Problem, type Subject } from './rule.js';

/** Has a rule look at the ports that no drill uses too: at all, or at those of one use. It still gives one warning. */
export function onEveryPort(problem: Problem, use?: ProxyPort['use']): Problem {
  const findIn = (subject: Subject): Found[] => [problem.warn?.(subject) ?? []].flat();
  const warn = (subject: Subject): Found[] => {
    const { files } = subject;
    const own = findIn(subject);
    const others = (files?.otherPorts ?? [])
      .filter((port) => port.use === (use ?? port.use))
      .flatMap((port) => findIn(withOnly(port, subject)).map((found) => atSide(found, port)));
    const [first, ...rest] = [...own, ...others];
    return files && first && others.length > 0 ? [joined(first, rest, files)] : own;
  };
  return { ...problem, warn };
}

/** The cluster as it would be with this port alone. */
function withOnly(port: ProxyPort, subject: Subject): Subject {
  const { proxy, software } = subject.configuration;
  const { use, check, valuesOf } = port;
  const shuts = valuesOf('on-marked-down').map((value) => value === 'shutdown-sessions');
  const timeout = timeOf(valuesOf('timeout server')[0]) ?? '';
  const configuration: Subject['configuration'] = {
    ...subject.configuration,
    software: software && {
      ...software,
      freezingPorts: shuts.includes(true) && valuesOf('filter')[0] !== 'trace' ? [use] : [],
    },
    proxy: proxy && {
      ...proxy,
      ...(use === 'write' ? { rwCheck: check } : { roCheck: check }),
      onMarkedDown: shuts.includes(false) ? '' : 'shutdown-sessions',
      timeoutServerMs: HAPROXY_TIME.test(timeout) ? haproxyTimeMs(timeout) : proxy.timeoutServerMs,
    },
  };
  const files = subject.files && { ...subject.files, ports: [port] };
  return { ...subject, configuration, promises: promisesOf(configuration), files };
}

/** No drill can show the mistake, and it rules out no objective. */
function atSide(found: Found, { side }: ProxyPort): Found {
  const { title, severity, text, cause, deadRoutes, fix, whyNoFix = '' } = found;
  const placed = <T extends Setting | Edit>(one: T): T => (one.of === 'proxy' ? { ...one, side } : one);
  const remedy = fix ? { fix: { ...fix, edits: fix.edits.map(placed) } } : { whyNoFix };
  return { title, severity, text, deadRoutes, cause: cause && placed(cause), ...remedy };
}

const PORT_LABELS = /port (for \w+ \(\d+\)|\d+)( and port for \w+ \(\d+\))?/;

/** What follows the last colon of a text is its harm. That, and the same fact, is said once for all ports that share it. */
function joined(first: Found, others: readonly Found[], files: Files): Found {
  const factsByHarm = new Map<string, string[]>();
  let previous = '';
  for (const one of [first, ...others.filter(({ text }) => text !== first.text)]) {
    const [, whole = one.text, harm = ''] = /^(.*)(: .*)$/s.exec(one.text) ?? [];
    const pattern = one.text.replace(PORT_LABELS, '');
    const [label] = PORT_LABELS.exec(whole) ?? [];
    const fact = label && pattern === previous ? `likewise ${label}` : whole;
    previous = pattern;
    const edit = one.fix?.edits.find((own) => own.of === 'proxy');
    const placed = one === first || !edit || fact.endsWith(')') ? fact : withPlace(files, fact, one.cause ?? edit);
    factsByHarm.set(harm, [...(factsByHarm.get(harm) ?? []), placed]);
  }
  const [gravest = first] = [first, ...others].toSorted(bySeverity);
  const text = [...factsByHarm].map(([harm, facts]) => facts.join('; ') + harm).join('; ');
  const fixes = [first, ...others].flatMap(({ fix }) => fix ?? []);
  const deadRoutes = mergeDeadRoutes([first, ...others]);
  return { ...first, severity: gravest.severity, text, deadRoutes, ...(fixes[0] && { fix: fixes.reduce(bothFixes) }) };
}
