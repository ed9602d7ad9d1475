# Shaped like a cluster of Zalando's operator: root, runit, ConfigMaps as the DCS, and Services that select by label.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: orders, namespace: staging }
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { application: spilo, cluster-name: orders } }
  template:
    metadata: { labels: { application: spilo, cluster-name: orders } }
    spec:
      serviceAccountName: patroni
      terminationGracePeriodSeconds: 300
      containers:
        - name: postgres
          image: lab.invalid/pod:1
          command: [dumb-init, -c, /opt/pod/launch]
          ports: [{ containerPort: 5432 }, { containerPort: 8008 }]
          env:
            - { name: SCOPE, value: orders }
            - { name: PATRONI_KUBERNETES_LABELS, value: '{application: spilo}' }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: PGPASSWORD_SUPERUSER, valueFrom: { secretKeyRef: { name: orders, key: password } } }
            - { name: PGPASSWORD_STANDBY, valueFrom: { secretKeyRef: { name: orders, key: password } } }
          volumeMounts: [{ name: pgdata, mountPath: /home/postgres/pgdata }, { name: tls, mountPath: /tls }]
      volumes: [{ name: tls, secret: { secretName: orders } }]
  volumeClaimTemplates:
    - metadata: { name: pgdata }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: orders, namespace: staging }
spec:
  selector: { application: spilo, cluster-name: orders, spilo-role: master }
  ports: [{ name: postgresql, port: 5432 }]
---
apiVersion: v1
kind: Service
metadata: { name: orders-repl, namespace: staging }
spec:
  selector: { application: spilo, cluster-name: orders, spilo-role: replica }
  ports: [{ name: postgresql, port: 5432 }]
---
# For bypass_api_service: Patroni asks the API servers themselves, not their Service.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: api-servers, namespace: default }
rules: [{ apiGroups: [''], resources: [endpoints], resourceNames: [kubernetes], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: api-servers, namespace: default }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: api-servers }
subjects: [{ kind: ServiceAccount, name: patroni, namespace: staging }]
