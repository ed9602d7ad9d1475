apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni-chaos }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni-chaos }
subjects: [{ kind: User, name: drill }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: patroni }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni }
rules:
  - apiGroups: ['']
    resources: [pods, endpoints, configmaps, services]
    verbs: [get, list, watch, create, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni }
subjects: [{ kind: ServiceAccount, name: patroni }]
