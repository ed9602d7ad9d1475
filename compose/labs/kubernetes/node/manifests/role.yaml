apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni-chaos }
rules:
  # audit and import
  - { apiGroups: [''], resources: [pods], verbs: [get, list] }
  - { apiGroups: [''], resources: [pods/exec], verbs: [get, create] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] }
  # every drill; keep the one of endpoints and configmaps that Patroni uses
  - { apiGroups: [''], resources: [endpoints, configmaps], verbs: [list, watch] }
  - { apiGroups: [''], resources: [services], verbs: [list] }
  - { apiGroups: [''], resources: [pods/log], verbs: [get] }
  - { apiGroups: [''], resources: [pods], verbs: [create, delete] }
  # deletions and evictions of a member's pod, and cuts of the network
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get] }
  - { apiGroups: [''], resources: [pods/eviction], verbs: [create] }
  - { apiGroups: [''], resources: [pods/ephemeralcontainers], verbs: [patch] }
