import { distance } from 'fastest-levenshtein';
import { isSince } from '../../../components/patroni/versions.js';

/** The settings of etcd by the names of their flags. Sources: etcdmain/config.go and embed/config.go of 3.3 to 3.7. */

const words = (text: string): string[] => text.trim().split(/\s+/);

/** The release whose flags and defaults a stack's files have. */
export const TWIN_RELEASE = '3.5';

const OF_TWIN = words(`
  advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost cert-file cipher-suites
  client-cert-allowed-hostname client-cert-auth client-cert-file client-crl-file client-key-file config-file cors
  data-dir discovery discovery-fallback discovery-proxy discovery-srv discovery-srv-name election-timeout
  enable-grpc-gateway enable-log-rotation enable-pprof enable-v2 experimental-bootstrap-defrag-threshold-megabytes
  experimental-compact-hash-check-enabled experimental-compact-hash-check-time experimental-compaction-batch-limit
  experimental-compaction-sleep-interval experimental-corrupt-check-time experimental-distributed-tracing-address
  experimental-distributed-tracing-instance-id experimental-distributed-tracing-sampling-rate
  experimental-distributed-tracing-service-name experimental-downgrade-check-time
  experimental-enable-distributed-tracing experimental-enable-lease-checkpoint
  experimental-enable-lease-checkpoint-persist experimental-enable-v2v3 experimental-initial-corrupt-check
  experimental-memory-mlock experimental-peer-skip-client-san-verification experimental-snapshot-catchup-entries
  experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer
  experimental-warning-apply-duration experimental-watch-progress-notify-interval force-new-cluster
  grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
  initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
  initial-election-tick-advance key-file listen-client-http-urls listen-client-urls listen-metrics-urls
  listen-peer-urls log-level log-outputs log-rotation-config-json logger max-concurrent-streams max-request-bytes
  max-snapshots max-txn-ops max-wals metrics name peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname
  peer-cert-file peer-client-cert-auth peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file
  peer-trusted-ca-file pre-vote proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout
  proxy-refresh-interval proxy-write-timeout quota-backend-bytes raft-read-timeout raft-write-timeout
  self-signed-cert-validity snapshot-count socket-reuse-address socket-reuse-port strict-reconfig-check
  tls-max-version tls-min-version trusted-ca-file unsafe-no-fsync v2-deprecation wal-dir`);

/** Gone in 3.5. */
const OLDER = words(`
  ca-file debug experimental-backend-bbolt-freelist-type log-output log-package-levels
  next-cluster-version-compatible peer-ca-file`);

/** Since 3.6. */
const NEWER = words(`
  bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit compaction-sleep-interval
  corrupt-check-time discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
  discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time
  discovery-keepalive-timeout discovery-key discovery-password discovery-request-timeout discovery-token
  discovery-user distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
  distributed-tracing-service-name downgrade-check-time enable-distributed-tracing
  experimental-warning-unary-request-duration feature-gates log-format max-learners memory-mlock
  peer-skip-client-san-verification snapshot-catchup-entries warning-apply-duration warning-unary-request-duration
  watch-progress-notify-interval`);

const ALL = new Set([...OF_TWIN, ...OLDER, ...NEWER]);

/** Whether that release has a flag, or any release where none is named. Those before 3.5 count as having all of 3.5. */
export function hasFlag(flag: string, release?: string): boolean {
  if (release === undefined) return ALL.has(flag);
  if (!isSince(release, '3.6')) return OF_TWIN.includes(flag) || (!isSince(release, '3.5') && OLDER.includes(flag));
  const isGone =
    /^(enable-v2$|experimental-enable-v2v3|proxy)/.test(flag) ||
    (isSince(release, '3.7') && /^(experimental-|discovery(-proxy)?$)/.test(flag));
  return !isGone && (OF_TWIN.includes(flag) || NEWER.includes(flag));
}

/** The flag that a name is a slip for. Guides have keys such as `read-timeout`, which are merely unknown. */
export function flagMeantBy(name: string): string | undefined {
  const plain = name.toLowerCase().replaceAll('_', '-');
  const within = (slips: number): string | undefined =>
    slips > plain.length / 5 ? undefined : [...ALL].find((flag) => distance(plain, flag) <= slips);
  return within(0) ?? within(1) ?? within(2);
}

/** Such a flag takes its value only after `=`. */
export function isSwitch(flag: string): boolean {
  return SWITCH.test(flag) && hasFlag(flag);
}

const SWITCH =
  /(^|-)enable-(?!v2v3)|^(debug|pre-vote|force-new-cluster|unsafe-no-fsync|strict-reconfig-check)$|^(socket-reuse|discovery-insecure)-|(cert-auth|auto-tls|tick-advance|verification|initial-corrupt-check|enabled|mlock|buffer|on-defrag|compatible)$/;
