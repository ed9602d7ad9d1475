/**
 * The environment that keeps a container away from proxies. Compose hands each one the `proxies` of Docker's
 * config.json, and Podman those of its own environment, unless the container sets the variables itself.
 */
export const NO_PROXY: Readonly<Record<string, string>> = Object.fromEntries(
  ['http_proxy', 'https_proxy', 'all_proxy'].flatMap((name) => [name, name.toUpperCase()].map((one) => [one, ''])),
);
