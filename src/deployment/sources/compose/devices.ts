import { getChild, listItems, type Tree } from './yaml-tree.js';

/** A watchdog, or all of /dev. */
const WATCHDOG_PATH = /watchdog|^\/dev\/?(:|$)/;

/**
 * Whether one definition of a service may give its containers a watchdog device. Docker gives them none by itself, and
 * one that a container makes with mknod cannot be opened without a cgroup rule.
 */
export function mayPassWatchdog(service: Tree): boolean {
  const listPaths = (key: string): string[] =>
    listItems(getChild(service, key)).map((one) => (getChild(one, 'source') ?? one).text ?? '');
  const privileged = getChild(service, 'privileged');
  return (
    (privileged !== undefined && !/^(false|no|off)$/i.test(privileged.literal ?? privileged.text ?? '')) ||
    getChild(service, 'device_cgroup_rules') !== undefined ||
    listPaths('devices').some((path) => WATCHDOG_PATH.test(path) || path.includes('$')) ||
    listPaths('volumes').some((path) => path.startsWith('/dev') && WATCHDOG_PATH.test(path))
  );
}
