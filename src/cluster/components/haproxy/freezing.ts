import { after, sectionsOf, valuesOf, type ConfigSection } from './config-file.js';
import { listenersOfStack, type Listener } from './listeners.js';
import { serversOf } from './servers.js';

/** A filter on its data makes HAProxy look at a stream again after a forced shutdown. This one does nothing else. */
export const UNFREEZING_FILTER = 'trace quiet';

const PORTS = ['write', 'read'] as const;

/** The ports whose settings let connections freeze: by the text of a stack's haproxy.cfg, else by the setting. */
export function freezingPortsOf(text: string | undefined, onMarkedDown: string | undefined): ('write' | 'read')[] {
  const sections = sectionsOf(text ?? '');
  const listeners = listenersOfStack(sections);
  if (!listeners) return onMarkedDown ? [...PORTS] : [];
  const ports = listeners.read.back === listeners.write.back ? PORTS.slice(0, 1) : PORTS;
  return ports.filter((port) => letsConnectionsFreeze(listeners[port], sections));
}

export function letsConnectionsFreeze({ front, back }: Listener, sections: readonly ConfigSection[]): boolean {
  const shuts = serversOf(back, sections).some(
    ({ options }) => after(options, 'on-marked-down') === 'shutdown-sessions',
  );
  return shuts && valuesOf([front, back], 'filter', 'trace').length === 0;
}
