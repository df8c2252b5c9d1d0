apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/ignored-restart: ""
    radondb.com/applied: 8b474a2a37b85772
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
spec:
  replicas: 3
  serviceName: demo-members
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  revisionHistoryLimit: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: mysql
      radondb.com/cluster: demo
  template:
    metadata:
      labels:
        app.kubernetes.io/name: mysql
        app.kubernetes.io/instance: demo
        app.kubernetes.io/managed-by: radondb-mysql
        radondb.com/cluster: demo
      annotations:
        radondb.com/revision: d96caf782c29f8e0
        radondb.com/static-revision: d96caf782c29f8e0
        radondb.com/agent-image: radondb/mysql-agent:1.0.0
    spec:
      serviceAccountName: demo
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: install-agent
          image: radondb/mysql-agent:1.0.0
          command:
            - /radondb/node
            - /radondb/install.mjs
            - /payload
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: payload
              mountPath: /payload
      containers:
        - name: mysql
          image: mysql:9.7
          command:
            - /radondb/node
            - --max-semi-space-size=1
            - --optimize-for-size
            - --max-old-space-size=128
            - /radondb/agent.mjs
            - --cluster-config
            - /etc/radondb/config/cluster.json
          env:
            - name: RADONDB_MEMBER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RADONDB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: RADONDB_DATA_DIR
              value: /var/lib/radondb
            - name: RADONDB_TLS_DIR
              value: /etc/radondb/tls
            - name: RADONDB_INTERNAL_DIR
              value: /etc/radondb/internal
            - name: RADONDB_CREDENTIALS_DIR
              value: /etc/radondb/credentials
            - name: RADONDB_POD_DIR
              value: /tmp
            - name: RADONDB_CLUSTER_ID
              value: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
            - name: RADONDB_MYSQLD
              value: /usr/sbin/mysqld
            - name: MALLOC_ARENA_MAX
              value: "2"
            - name: MALLOC_MMAP_THRESHOLD_
              value: "65536"
            - name: MALLOC_TRIM_THRESHOLD_
              value: "65536"
          ports:
            - name: mysql
              containerPort: 3306
              protocol: TCP
            - name: primary-proxy
              containerPort: 6446
              protocol: TCP
            - name: replicas-proxy
              containerPort: 6447
              protocol: TCP
            - name: raft
              containerPort: 2380
              protocol: TCP
            - name: api
              containerPort: 8443
              protocol: TCP
            - name: metrics
              containerPort: 9104
              protocol: TCP
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
          startupProbe:
            httpGet:
              path: /healthz
              port: 9104
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /healthz
              port: 9104
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: 9104
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: data
              mountPath: /var/lib/radondb
            - name: payload
              mountPath: /radondb
              readOnly: true
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/radondb/config
              readOnly: true
            - name: tls
              mountPath: /etc/radondb/tls
              readOnly: true
            - name: internal
              mountPath: /etc/radondb/internal
              readOnly: true
            - name: credentials
              mountPath: /etc/radondb/credentials
              readOnly: true
      volumes:
        - name: payload
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: demo-config
            defaultMode: 288
        - name: tls
          secret:
            secretName: demo-tls
            defaultMode: 288
        - name: internal
          secret:
            secretName: demo-internal
            defaultMode: 288
        - name: credentials
          secret:
            secretName: demo-credentials
            defaultMode: 288
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          maxSkew: 1
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: mysql
              radondb.com/cluster: demo
            matchExpressions:
              - key: radondb.com/reader
                operator: DoesNotExist
        - topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          maxSkew: 1
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: mysql
              radondb.com/cluster: demo
            matchExpressions:
              - key: radondb.com/reader
                operator: DoesNotExist
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          app.kubernetes.io/name: mysql
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: radondb-mysql
          radondb.com/cluster: demo
          radondb.com/cluster-id: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
