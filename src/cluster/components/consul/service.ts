/** The name under which Patroni registers a cluster in Consul's catalog (dcs/consul.py, service_name_from_scope_name). */
export function formatServiceName(scope: string): string {
  const escape = (char: string): string =>
    '. _'.includes(char) ? '-' : `u${String(char.codePointAt(0)).padStart(4, '0')}`;
  return scope
    .toLowerCase()
    .replace(/[^a-z\d-]/gu, escape)
    .slice(0, 230);
}
