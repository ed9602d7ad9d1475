import type { ConnectionOptions } from 'node:tls';

/** What a server's certificate has to show. Plain data, for the thread of the load and for journals. */
export interface ServerCheck {
  ca: string[];
  crl?: string[] | undefined;
  /** For verify-full: it has to name one of these. The address of a tunnel is in no certificate. */
  names?: string[] | undefined;
}

/** Whether a session has TLS. With `true` it accepts any certificate. */
export type TlsNeed = boolean | ServerCheck;

/** TLS options that can be sent to another thread, since `check` stands for the functions among them. */
export interface ClientTls extends ConnectionOptions {
  check?: ServerCheck;
}

export function isChecked(need: TlsNeed | undefined): need is ServerCheck {
  return typeof need === 'object';
}

/** The options for our `Client`; undefined without TLS. */
export function clientTlsOf(need: TlsNeed | undefined): ClientTls | undefined {
  if (isChecked(need)) return { check: need };
  return need ? { rejectUnauthorized: false } : undefined;
}
