# Every value, with its default. What may stand here: values.schema.json, which helm checks.

images:
  # registry.invalid never resolves: load the images onto the nodes, or name your own registry.
  # tag: empty is the chart's appVersion. digest: sha256:…, and then the tag does not matter.
  operator: { repository: registry.invalid/mysql-operator, tag: "", digest: "", pullPolicy: "" }
  # Pods copy their agent from this image. A new image takes effect at each cluster's next restart.
  agent: { repository: registry.invalid/mysql-agent, tag: "", digest: "" }
  # Of clusters that name none; written into each new cluster, so that another one here changes none that is there.
  mysql:
    "8.4": mysql:8.4
    "9.7": mysql:9.7
# [{name: my-registry}]: for the operator's pods. Members' pods use those of the service account in their namespace.
imagePullSecrets: []

controller:
  replicas: 2
  # Empty is info.
  logLevel: ""
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 320Mi }
  nodeSelector: {}
  affinity: {}
  tolerations: []

webhook:
  replicas: 2
  logLevel: ""
  resources:
    requests: { cpu: 50m, memory: 96Mi }
    limits: { memory: 192Mi }
  nodeSelector: {}
  affinity: {}
  tolerations: []

priorityClass:
  # Of the operator's pods; create: false to name one that is there.
  name: radondb-operator
  create: true

networkPolicies:
  # Who may reach the operator's pods.
  enabled: true

crds:
  # The kinds: an upgrade changes them, and an uninstall leaves them (and so every cluster) where they are.
  install: true
