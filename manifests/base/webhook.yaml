# Two processes, either of which is enough. Nothing that runs needs them: they guard what is written.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: radondb-webhook
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  replicas: 2
  # A Service routes to a pod some time after it is ready. Available must mean that requests arrive.
  minReadySeconds: 5
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: radondb-webhook
  template:
    metadata:
      labels:
        app.kubernetes.io/name: radondb-webhook
        app.kubernetes.io/part-of: radondb-mysql
    spec:
      serviceAccountName: radondb-webhook
      priorityClassName: radondb-operator
      # Its own Service is called radondb-webhook: the kubelet would set RADONDB_WEBHOOK_PORT to a URL.
      enableServiceLinks: false
      # RADONDB_WEBHOOK_DRAIN_MS and the ten seconds of a close, and some.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          maxSkew: 1
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: radondb-webhook
      containers:
        - name: webhook
          image: radondb-mysql-operator
          args: [webhook]
          env:
            # What today's operator would choose: written into each new cluster, so that no later operator changes it.
            - name: RADONDB_MYSQL_IMAGES
              value: 8.4=docker.io/library/mysql:8.4.13.1,9.7=docker.io/library/mysql:9.7.4.1
            - name: NODE_OPTIONS
              value: --max-old-space-size=64 --max-semi-space-size=2
            - name: MALLOC_ARENA_MAX
              value: "2"
          ports:
            - name: https
              containerPort: 9443
            - name: health
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 2
            failureThreshold: 1
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            failureThreshold: 3
          # Until the controller has made the certificate there is nothing to serve with.
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 2
            failureThreshold: 150
          resources:
            requests:
              cpu: 50m
              memory: 96Mi
            limits:
              memory: 224Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: certificate
              mountPath: /etc/radondb/webhook
              readOnly: true
      volumes:
        - name: certificate
          secret:
            secretName: radondb-webhook-certificates
            defaultMode: 288
            # The kubelet waits until the controller has made it, which takes seconds. An optional one it would look at again after a minute.
            # The authority's key stays out.
            items:
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
---
apiVersion: v1
kind: Service
metadata:
  name: radondb-webhook
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  selector:
    app.kubernetes.io/name: radondb-webhook
  ports:
    - name: https
      port: 443
      targetPort: https
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: radondb-webhook
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: radondb-webhook
