/** The keys of a service that the audit reads. Compose gets to see only these. */
const READ_KEYS = [
  'image build command entrypoint post_start working_dir environment env_file extends profiles',
  'volumes configs secrets tmpfs deploy scale restart',
  'networks network_mode ports links external_links extra_hosts dns hostname domainname container_name',
].flatMap((line) => line.split(' '));

/** The keys that change neither a program's configuration nor whom it can reach. Any further key is a doubt. */
const HARMLESS_KEYS = [
  // They describe a container, or say when it starts and stops.
  'annotations attach depends_on develop expose healthcheck label_file labels logging platform pull_policy pull_refresh_after',
  'init stdin_open stop_grace_period stop_signal tty',
  // They size it.
  'blkio_config cgroup cgroup_parent cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares',
  'cpus cpuset gpus mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit',
  'shm_size storage_opt sysctls ulimits',
  // They give it rights. Of these, devices.ts reads what the watchdog needs.
  'cap_add cap_drop device_cgroup_rules devices group_add ipc isolation privileged read_only runtime security_opt user',
  'userns_mode',
  // The project's own names go before these.
  'dns_opt dns_search mac_address',
].flatMap((line) => line.split(' '));

export function isRead(key: string): boolean {
  return READ_KEYS.includes(key);
}

export function isUnderstood(key: string): boolean {
  return key.startsWith('x-') || isRead(key) || HARMLESS_KEYS.includes(key);
}
