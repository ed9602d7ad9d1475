# Shaped like a cluster of Crunchy's operator: no root, a read-only file system, TLS, one PID namespace for the pod,
# probes, and Endpoints as the DCS. Patroni knows no password of the superuser.
apiVersion: v1
kind: ConfigMap
metadata: { name: billing-config, namespace: restricted }
data:
  cluster.yaml: |
    scope: billing-ha
    kubernetes:
      namespace: restricted
      use_endpoints: true
      labels: { postgres-operator.crunchydata.com/cluster: billing }
      scope_label: postgres-operator.crunchydata.com/patroni
      role_label: postgres-operator.crunchydata.com/role
      leader_label_value: master
      ports: [{ name: postgres, port: 5432 }]
    restapi:
      cafile: /tls/ca.crt
      certfile: /tls/billing.crt
      keyfile: /tls/billing.key
      verify_client: optional
    ctl:
      insecure: true
      certfile: /tls/billing.crt
      keyfile: /tls/billing.key
    watchdog: { mode: 'off' }
    bootstrap:
      initdb: [data-checksums, no-sync]
      post_bootstrap: /opt/pod/set-password
      dcs:
        ttl: 20
        loop_wait: 2
        retry_timeout: 5
        failsafe_mode: true
        postgresql:
          use_pg_rewind: true
          parameters:
            max_connections: 300
            shared_buffers: 32MB
            ssl: 'on'
            ssl_ca_file: /tls/ca.crt
            ssl_cert_file: /tls/billing.crt
            ssl_key_file: /tls/billing.key
            unix_socket_directories: /tmp
          pg_hba:
            - local all postgres peer
            - hostssl replication _crunchyrepl all cert
            - hostssl postgres _crunchyrepl all cert
            - hostssl all all all scram-sha-256
  instance.yaml: |
    postgresql:
      data_dir: /pgdata/pg
      pgpass: /tmp/.pgpass
      use_unix_socket: true
      basebackup: [no-sync, checkpoint: fast]
      authentication:
        superuser: { username: postgres }
        replication: &certificate
          username: _crunchyrepl
          sslmode: verify-ca
          sslrootcert: /tls/ca.crt
          sslcert: /tls/_crunchyrepl.crt
          sslkey: /tls/_crunchyrepl.key
        rewind: *certificate
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: billing, namespace: restricted }
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { postgres-operator.crunchydata.com/cluster: billing } }
  template:
    metadata:
      labels:
        postgres-operator.crunchydata.com/cluster: billing
        postgres-operator.crunchydata.com/patroni: billing-ha
    spec:
      serviceAccountName: patroni
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, runAsUser: 26, fsGroup: 26, fsGroupChangePolicy: OnRootMismatch }
      containers:
        - name: database
          image: lab.invalid/pod:1
          command: [patroni, /etc/patroni]
          ports: [{ name: postgres, containerPort: 5432 }]
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
            seccompProfile: { type: RuntimeDefault }
          env:
            - { name: PATRONI_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: PATRONI_KUBERNETES_POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: '$(PATRONI_KUBERNETES_POD_IP):5432' }
            - { name: PATRONI_POSTGRESQL_LISTEN, value: '*:5432' }
            - { name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: '$(PATRONI_KUBERNETES_POD_IP):8008' }
            - { name: PATRONI_RESTAPI_LISTEN, value: '*:8008' }
          livenessProbe:
            httpGet: { path: /liveness, port: 8008, scheme: HTTPS }
            initialDelaySeconds: 3
            periodSeconds: 2
            failureThreshold: 10
          readinessProbe:
            httpGet: { path: /readiness, port: 8008, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 10
          volumeMounts:
            - { name: pgdata, mountPath: /pgdata }
            - { name: config, mountPath: /etc/patroni }
            - { name: tls, mountPath: /tls }
            - { name: tmp, mountPath: /tmp }
        - name: replication-cert-copy
          image: lab.invalid/pod:1
          command: [sleep, infinity]
          securityContext: *restricted
      volumes:
        - { name: config, configMap: { name: billing-config } }
        - { name: tls, secret: { secretName: billing, defaultMode: 0600 } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: pgdata }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: billing-ha, namespace: restricted }
spec:
  ports: [{ name: postgres, port: 5432, targetPort: postgres }]
---
apiVersion: v1
kind: Service
metadata: { name: billing-replicas, namespace: restricted }
spec:
  selector:
    postgres-operator.crunchydata.com/cluster: billing
    postgres-operator.crunchydata.com/role: replica
  ports: [{ name: postgres, port: 5432, targetPort: postgres }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: billing, namespace: restricted }
spec:
  minAvailable: 1
  selector: { matchLabels: { postgres-operator.crunchydata.com/cluster: billing } }
