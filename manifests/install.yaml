# Generated from manifests/kustomization.yaml by npm run generate: kubectl apply -f install.yaml
# Generated from api/src/v1 by npm run generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqlclusters.radondb.com
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  group: radondb.com
  names:
    kind: MysqlCluster
    listKind: MysqlClusterList
    plural: mysqlclusters
    singular: mysqlcluster
    shortNames:
      - myc
    categories:
      - radondb
      - all
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: ".spec.replicas"
          statusReplicasPath: ".status.replicas"
          labelSelectorPath: ".status.selector"
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: ".status.readyMembers"
          description: "Members that do their part, of those declared."
        - name: Status
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].reason'
          description: Why it is ready or not.
        - name: Primary
          type: string
          jsonPath: ".status.primary"
          description: The member that takes writes.
        - name: Redundant
          type: string
          jsonPath: '.status.conditions[?(@.type=="Redundant")].status'
          description: Whether it can lose one more member.
        - name: Version
          type: string
          jsonPath: ".spec.mysql.version"
          description: Series of MySQL.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: When it was made.
        - name: Message
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].message'
          description: What to do next.
          priority: 1
      selectableFields:
        - jsonPath: ".spec.mysql.version"
        - jsonPath: ".spec.paused"
        - jsonPath: ".status.primary"
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          description: A highly available cluster of MySQL servers.
          x-kubernetes-validations:
            - rule: "!self.metadata.name.endsWith('-reader')"
              message: "must not end with -reader: the readers of another cluster are called so"
              reason: FieldValueForbidden
              fieldPath: ".metadata.name"
          properties:
            apiVersion:
              type: string
              description: "Group and version of the kind: radondb.com/v1."
            kind:
              type: string
              description: The kind of object.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$"
                  maxLength: 40
                  description: "DNS label of at most 40 characters: the names of members and services start with it."
            spec:
              type: object
              description: What the cluster should be.
              x-kubernetes-validations:
                - rule: "!isQuantity((has(self.storage) && has(self.storage.size) ? self.storage.size : '10Gi')) || quantity((has(self.storage) && has(self.storage.size) ? self.storage.size : '10Gi')).compareTo(quantity((has(oldSelf.storage) && has(oldSelf.storage.size) ? oldSelf.storage.size : '10Gi'))) >= 0"
                  message: "cannot shrink: put the former size back, or load a dump into a new cluster"
                  reason: FieldValueForbidden
                  fieldPath: ".storage.size"
                - rule: "(has(self.storage) && has(self.storage.storageClassName) ? self.storage.storageClassName : '') == (has(oldSelf.storage) && has(oldSelf.storage.storageClassName) ? oldSelf.storage.storageClassName : '')"
                  message: "cannot be changed: put the former class back, or load a dump into a new cluster"
                  reason: FieldValueForbidden
                  fieldPath: ".storage.storageClassName"
                - rule: "!has(oldSelf.mysql) || !has(oldSelf.mysql.version) || has(self.mysql) && has(self.mysql.version)"
                  message: "cannot be left out any more, or the newest would be run: put the former version back"
                  reason: FieldValueRequired
                  fieldPath: ".mysql.version"
              properties:
                replicas:
                  type: integer
                  minimum: 0
                  maximum: 7
                  default: 3
                  description: "Members that vote: an odd number. 0 stops all members, readers too, and keeps their volumes."
                readers:
                  type: object
                  description: "Members that replicate and are never primary, never vote and acknowledge no write: for more reads, for reports, or as a copy of some time ago."
                  properties:
                    replicas:
                      type: integer
                      minimum: 0
                      maximum: 8
                      default: 0
                      description: How many.
                    delay:
                      type: string
                      maxLength: 32
                      default: "0s"
                      description: "How long they wait before they apply a write, to get back what somebody deletes: 30m, 6h. At most 720h. Delayed readers are in no Service: connect to one by its name. Changed without a restart."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^([0-9]{1,6}(s|m|h)){1,3}$")'
                          message: "must be a duration of whole seconds like 30s, 10m or 6h"
                          reason: FieldValueInvalid
                        - rule: "!self.matches('^([0-9]{1,6}(s|m|h)){1,3}$') || duration(self) <= duration('720h')"
                          message: "must be at most 720h: what is not applied yet is kept on the volume"
                          reason: FieldValueInvalid
                    resources:
                      type: object
                      description: "CPU and memory of each reader. Default: mysql.resources."
                      x-kubernetes-validations:
                        - rule: "!has(self.requests) || !has(self.requests.cpu) || !has(self.limits) || !has(self.limits.cpu) || !isQuantity(string(self.requests.cpu)) || !isQuantity(string(self.limits.cpu)) || quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0"
                          message: must be at most limits.cpu
                          reason: FieldValueInvalid
                          fieldPath: ".requests.cpu"
                        - rule: "!has(self.requests) || !has(self.requests.memory) || !has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) || quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0"
                          message: must be at most limits.memory
                          reason: FieldValueInvalid
                          fieldPath: ".requests.memory"
                      properties:
                        requests:
                          type: object
                          description: "What a node must have free for the member. Where there is neither a request nor a limit: 250m and 512Mi."
                          x-kubernetes-validations:
                            - rule: "!has(self.memory) || !isQuantity(string(self.memory)) || quantity(string(self.memory)).compareTo(quantity('512Mi')) >= 0"
                              message: "must be at least 512Mi: MySQL and its agent do not start with less"
                              reason: FieldValueInvalid
                              fieldPath: ".memory"
                          properties:
                            cpu:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Cores: 2, or 500m for half of one."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                            memory:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Bytes: 2Gi. At least 512Mi."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                        limits:
                          type: object
                          description: What the member may use at most.
                          x-kubernetes-validations:
                            - rule: "!has(self.memory) || !isQuantity(string(self.memory)) || quantity(string(self.memory)).compareTo(quantity('512Mi')) >= 0"
                              message: "must be at least 512Mi: MySQL and its agent do not start with less"
                              reason: FieldValueInvalid
                              fieldPath: ".memory"
                          properties:
                            cpu:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Cores: 2, or 500m for half of one."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                            memory:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Bytes: 2Gi. At least 512Mi."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                mysql:
                  type: object
                  description: The MySQL servers.
                  x-kubernetes-validations:
                    - rule: "!has(self.image) || !has(oldSelf.image) || self.image != oldSelf.image || (has(self.version) ? self.version : '9.7') == (has(oldSelf.version) ? oldSelf.version : '9.7')"
                      message: "is the one for the former version: name an image of the new one as well, or remove it (null) to have the operator's"
                      reason: FieldValueInvalid
                      fieldPath: ".image"
                  properties:
                    version:
                      enum:
                        - "9.7"
                        - "8.4"
                      type: string
                      description: "Series of MySQL. Default: 9.7; pinned when the cluster is made."
                      x-kubernetes-validations:
                        - rule: "double(self) >= double(oldSelf)"
                          message: "cannot go back: MySQL cannot read the newer data; put the version back, or load a dump into a new cluster"
                          reason: FieldValueForbidden
                    image:
                      type: string
                      minLength: 1
                      maxLength: 512
                      description: "Image with mysqld of that series; the operator adds its agent. Default: the operator's, pinned when the cluster is made. A new version needs another one: name it, or remove this."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[A-Za-z0-9]([A-Za-z0-9._:/-]*[A-Za-z0-9])?(@sha256:[0-9a-f]{64})?$")'
                          message: "must be the name of an image, as registry.example.com/mysql:9.7 or with @sha256:…"
                          reason: FieldValueInvalid
                    config:
                      type: object
                      maxProperties: 300
                      description: "Settings of mysqld, by name (max_connections: 500). Checked against the settings that this MySQL version knows; those that no acknowledged write would be safe with are refused."
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                    resources:
                      type: object
                      description: "CPU and memory of each member. InnoDB takes half of the memory limit at most for its buffer pool, less below 1.5 GiB, unless mysql.config says otherwise; 128 MiB when there is no limit."
                      x-kubernetes-validations:
                        - rule: "!has(self.requests) || !has(self.requests.cpu) || !has(self.limits) || !has(self.limits.cpu) || !isQuantity(string(self.requests.cpu)) || !isQuantity(string(self.limits.cpu)) || quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0"
                          message: must be at most limits.cpu
                          reason: FieldValueInvalid
                          fieldPath: ".requests.cpu"
                        - rule: "!has(self.requests) || !has(self.requests.memory) || !has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) || quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0"
                          message: must be at most limits.memory
                          reason: FieldValueInvalid
                          fieldPath: ".requests.memory"
                      properties:
                        requests:
                          type: object
                          description: "What a node must have free for the member. Where there is neither a request nor a limit: 250m and 512Mi."
                          x-kubernetes-validations:
                            - rule: "!has(self.memory) || !isQuantity(string(self.memory)) || quantity(string(self.memory)).compareTo(quantity('512Mi')) >= 0"
                              message: "must be at least 512Mi: MySQL and its agent do not start with less"
                              reason: FieldValueInvalid
                              fieldPath: ".memory"
                          properties:
                            cpu:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Cores: 2, or 500m for half of one."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                            memory:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Bytes: 2Gi. At least 512Mi."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                        limits:
                          type: object
                          description: What the member may use at most.
                          x-kubernetes-validations:
                            - rule: "!has(self.memory) || !isQuantity(string(self.memory)) || quantity(string(self.memory)).compareTo(quantity('512Mi')) >= 0"
                              message: "must be at least 512Mi: MySQL and its agent do not start with less"
                              reason: FieldValueInvalid
                              fieldPath: ".memory"
                          properties:
                            cpu:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Cores: 2, or 500m for half of one."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                            memory:
                              maxLength: 32
                              minimum: 0
                              maximum: 9007199254740991
                              description: "Bytes: 2Gi. At least 512Mi."
                              x-kubernetes-validations:
                                - rule: "type(self) != string || self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$\")"
                                  message: "must be an amount like 500m, 2, 512Mi or 20Gi"
                                  reason: FieldValueInvalid
                              x-kubernetes-int-or-string: true
                              anyOf:
                                - type: integer
                                - type: string
                storage:
                  type: object
                  description: "The members' volumes."
                  properties:
                    size:
                      type: string
                      maxLength: 32
                      default: "10Gi"
                      description: "Size of each member's volume. It can grow, when the storage class allows it, and never shrink."
                      x-kubernetes-validations:
                        - rule: "self.matches(\"^[0-9]{1,15}(\\\\.[0-9]{1,9})?(M|G|T|Ki|Mi|Gi|Ti)?$\")"
                          message: must be an amount of bytes like 500Mi or 20Gi
                          reason: FieldValueInvalid
                        - rule: "!isQuantity(self) || quantity(self).compareTo(quantity('1Gi')) >= 0"
                          message: must be at least 1Gi
                          reason: FieldValueInvalid
                    storageClassName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      description: "StorageClass of the volumes; cannot be changed. Absent: the cluster's default class."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")'
                          message: 'must be the name of a StorageClass: lower case letters, digits, "-" and "."'
                          reason: FieldValueInvalid
                    reclaimPolicy:
                      enum:
                        - Retain
                        - Delete
                      type: string
                      default: Retain
                      description: What becomes of the volumes when the MysqlCluster is deleted. A new one of the same name takes retained ones over.
                ha:
                  type: object
                  description: High availability.
                  properties:
                    failover:
                      type: object
                      description: Unplanned change of primary.
                      properties:
                        enabled:
                          type: boolean
                          default: true
                          description: Whether another member takes over by itself when the primary fails.
                        delay:
                          type: string
                          maxLength: 32
                          default: "0s"
                          description: "For how long the primary must have been gone first: 5s, 1m30s. At most 1h."
                          x-kubernetes-validations:
                            - rule: 'self.matches("^([0-9]{1,6}(ms|s|m|h)){1,4}$")'
                              message: "must be a duration like 30s, 1m30s or 500ms"
                              reason: FieldValueInvalid
                            - rule: "!self.matches('^([0-9]{1,6}(ms|s|m|h)){1,4}$') || duration(self) <= duration('1h')"
                              message: "must be at most 1h: to have no automatic failover, set spec.ha.failover.enabled to false"
                              reason: FieldValueInvalid
                    maxLag:
                      type: string
                      maxLength: 32
                      default: "30s"
                      description: "A member that is further behind the primary is not read from through the Services until it has caught up: 30s, 5m."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^([0-9]{1,6}(ms|s|m|h)){1,4}$")'
                          message: "must be a duration like 30s, 1m30s or 500ms"
                          reason: FieldValueInvalid
                        - rule: "!self.matches('^([0-9]{1,6}(ms|s|m|h)){1,4}$') || duration(self) >= duration('1s')"
                          message: "must be at least 1s: members are looked at twice a second"
                          reason: FieldValueInvalid
                    quorumLossPolicy:
                      enum:
                        - block
                        - degrade
                      type: string
                      default: block
                      description: "block: without a majority of the voters there are no writes. degrade: when the majority is known to be gone for quorumLossTimeout, the cluster goes on with the data of a member that is left; acknowledged writes can be lost."
                    quorumLossTimeout:
                      type: string
                      maxLength: 32
                      default: "10m"
                      description: "How long quorumLossPolicy: degrade waits for the majority. Choose more than a pod needs to start on another node."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^([0-9]{1,6}(ms|s|m|h)){1,4}$")'
                          message: "must be a duration like 30s, 1m30s or 10m"
                          reason: FieldValueInvalid
                        - rule: "!self.matches('^([0-9]{1,6}(ms|s|m|h)){1,4}$') || duration(self) >= duration('30s')"
                          message: "must be at least 30s: members that only restart must not be given up"
                          reason: FieldValueInvalid
                    durability:
                      enum:
                        - standard
                        - strict
                      type: string
                      default: standard
                      description: "standard: an acknowledged write survives the loss of any minority of members, and a power loss of all if the last primary's disk comes back. strict: replicas sync what they receive before they acknowledge it; then any majority of the disks is enough, and commits take longer."
                accounts:
                  type: object
                  description: Who may declare accounts and schemas of this cluster.
                  properties:
                    namespaces:
                      type: object
                      description: Namespaces whose MysqlUsers and MysqlDatabases may name this cluster.
                      x-kubernetes-validations:
                        - rule: "has(self.selector) == (has(self.from) && self.from == 'Selector')"
                          message: "goes with from: Selector, and only with it"
                          reason: FieldValueInvalid
                          fieldPath: ".selector"
                      properties:
                        from:
                          enum:
                            - Same
                            - All
                            - Selector
                          type: string
                          default: Same
                          description: "Same: the cluster's own namespace. Selector: its own, and those selected."
                        selector:
                          type: object
                          description: "Which namespaces, by their labels. Only with from: Selector."
                          properties:
                            matchLabels:
                              type: object
                              maxProperties: 64
                              description: Labels that must have these values.
                              x-kubernetes-validations:
                                - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                  message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                  reason: FieldValueInvalid
                              additionalProperties:
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                    reason: FieldValueInvalid
                            matchExpressions:
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Requirements that must all hold.
                              items:
                                type: object
                                required:
                                  - key
                                  - operator
                                description: One requirement of a label.
                                x-kubernetes-validations:
                                  - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                    message: "In and NotIn need values, Exists and DoesNotExist take none"
                                    reason: FieldValueInvalid
                                    fieldPath: ".values"
                                properties:
                                  key:
                                    type: string
                                    minLength: 1
                                    maxLength: 317
                                    description: Label.
                                    x-kubernetes-validations:
                                      - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                        message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                        reason: FieldValueInvalid
                                  operator:
                                    enum:
                                      - In
                                      - NotIn
                                      - Exists
                                      - DoesNotExist
                                    type: string
                                    description: How the label is compared.
                                  values:
                                    type: array
                                    maxItems: 32
                                    x-kubernetes-list-type: atomic
                                    description: "Values for In and NotIn; none for the others."
                                    items:
                                      type: string
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                          message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                          reason: FieldValueInvalid
                routing:
                  type: object
                  description: How clients reach the members.
                  properties:
                    service:
                      type: object
                      description: "The Services NAME-primary, NAME-replicas and NAME-any."
                      properties:
                        type:
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                          type: string
                          default: ClusterIP
                          description: From where they can be reached.
                        annotations:
                          type: object
                          maxProperties: 64
                          description: "Annotations for them, as load balancers of clouds want them."
                          x-kubernetes-validations:
                            - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                              message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                              reason: FieldValueInvalid
                          additionalProperties:
                            type: string
                            maxLength: 16384
                pod:
                  type: object
                  description: "The members' pods: what may be set of them."
                  properties:
                    labels:
                      type: object
                      maxProperties: 64
                      description: More labels for the pods.
                      x-kubernetes-validations:
                        - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                          message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                          reason: FieldValueInvalid
                        - rule: "self.all(key, !key.startsWith('radondb.com/') && !(key in ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/managed-by']))"
                          message: "radondb.com/… and app.kubernetes.io/name, app.kubernetes.io/instance, app.kubernetes.io/managed-by are set by the operator: use other keys"
                          reason: FieldValueForbidden
                      additionalProperties:
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                            message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                            reason: FieldValueInvalid
                    annotations:
                      type: object
                      maxProperties: 64
                      description: Annotations for the pods.
                      x-kubernetes-validations:
                        - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                          message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                          reason: FieldValueInvalid
                        - rule: "self.all(key, !key.startsWith('radondb.com/') && !(key in ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/managed-by']))"
                          message: "radondb.com/… and app.kubernetes.io/name, app.kubernetes.io/instance, app.kubernetes.io/managed-by are set by the operator: use other keys"
                          reason: FieldValueForbidden
                      additionalProperties:
                        type: string
                        maxLength: 16384
                    nodeSelector:
                      type: object
                      maxProperties: 64
                      description: Labels that a node must have.
                      x-kubernetes-validations:
                        - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                          message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                          reason: FieldValueInvalid
                      additionalProperties:
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                            message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                            reason: FieldValueInvalid
                    affinity:
                      type: object
                      description: "Where members run; as in a pod's affinity."
                      properties:
                        nodeAffinity:
                          type: object
                          description: Which nodes.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: object
                              required:
                                - nodeSelectorTerms
                              description: Nodes on which members may run.
                              properties:
                                nodeSelectorTerms:
                                  type: array
                                  minItems: 1
                                  maxItems: 8
                                  x-kubernetes-list-type: atomic
                                  description: Any of these.
                                  items:
                                    type: object
                                    description: Nodes that meet all of these requirements.
                                    properties:
                                      matchExpressions:
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        description: "Requirements of the labels; all must hold."
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          description: One requirement of a node.
                                          x-kubernetes-validations:
                                            - rule: "self.operator in ['Gt', 'Lt'] || (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                              message: "In and NotIn need values, Exists and DoesNotExist take none"
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                            - rule: "!(self.operator in ['Gt', 'Lt']) || has(self.values) && size(self.values) == 1 && self.values[0].matches('^[0-9]{1,18}$')"
                                              message: Gt and Lt need one whole number
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                          properties:
                                            key:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label or field of the node.
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                  message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                  reason: FieldValueInvalid
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                              type: string
                                              description: How it is compared.
                                            values:
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              description: Values to compare with.
                                              items:
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                    reason: FieldValueInvalid
                                      matchFields:
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        description: "Requirements of the name; all must hold."
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                            - values
                                          description: One requirement of the name of a node.
                                          properties:
                                            key:
                                              enum:
                                                - metadata.name
                                              type: string
                                              description: Field of the node.
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                              type: string
                                              description: Whether it is this node or any other.
                                            values:
                                              type: array
                                              minItems: 1
                                              maxItems: 1
                                              x-kubernetes-list-type: atomic
                                              description: Name of the node.
                                              items:
                                                type: string
                                                maxLength: 253
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")'
                                                    message: 'must be the name of a node: lower case letters, digits, "-" and "."'
                                                    reason: FieldValueInvalid
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              description: Nodes on which members should run.
                              items:
                                type: object
                                required:
                                  - weight
                                  - preference
                                description: One preference.
                                properties:
                                  weight:
                                    type: integer
                                    minimum: 1
                                    maximum: 100
                                    description: How much it counts.
                                  preference:
                                    type: object
                                    description: Nodes that meet all of these requirements.
                                    properties:
                                      matchExpressions:
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        description: "Requirements of the labels; all must hold."
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          description: One requirement of a node.
                                          x-kubernetes-validations:
                                            - rule: "self.operator in ['Gt', 'Lt'] || (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                              message: "In and NotIn need values, Exists and DoesNotExist take none"
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                            - rule: "!(self.operator in ['Gt', 'Lt']) || has(self.values) && size(self.values) == 1 && self.values[0].matches('^[0-9]{1,18}$')"
                                              message: Gt and Lt need one whole number
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                          properties:
                                            key:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label or field of the node.
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                  message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                  reason: FieldValueInvalid
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                              type: string
                                              description: How it is compared.
                                            values:
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              description: Values to compare with.
                                              items:
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                    reason: FieldValueInvalid
                                      matchFields:
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        description: "Requirements of the name; all must hold."
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                            - values
                                          description: One requirement of the name of a node.
                                          properties:
                                            key:
                                              enum:
                                                - metadata.name
                                              type: string
                                              description: Field of the node.
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                              type: string
                                              description: Whether it is this node or any other.
                                            values:
                                              type: array
                                              minItems: 1
                                              maxItems: 1
                                              x-kubernetes-list-type: atomic
                                              description: Name of the node.
                                              items:
                                                type: string
                                                maxLength: 253
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")'
                                                    message: 'must be the name of a node: lower case letters, digits, "-" and "."'
                                                    reason: FieldValueInvalid
                        podAffinity:
                          type: object
                          description: Near which pods.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              description: Must hold.
                              items:
                                type: object
                                required:
                                  - topologyKey
                                description: "Pods, and what counts as the same place."
                                properties:
                                  labelSelector:
                                    type: object
                                    description: Which pods.
                                    properties:
                                      matchLabels:
                                        type: object
                                        maxProperties: 64
                                        description: Labels that must have these values.
                                        x-kubernetes-validations:
                                          - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                            message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                            reason: FieldValueInvalid
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                              message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                              reason: FieldValueInvalid
                                      matchExpressions:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements that must all hold.
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          description: One requirement of a label.
                                          x-kubernetes-validations:
                                            - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                              message: "In and NotIn need values, Exists and DoesNotExist take none"
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                          properties:
                                            key:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label.
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                  message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                  reason: FieldValueInvalid
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                              type: string
                                              description: How the label is compared.
                                            values:
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              description: "Values for In and NotIn; none for the others."
                                              items:
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                    reason: FieldValueInvalid
                                  namespaceSelector:
                                    type: object
                                    description: "Namespaces of those pods, by label."
                                    properties:
                                      matchLabels:
                                        type: object
                                        maxProperties: 64
                                        description: Labels that must have these values.
                                        x-kubernetes-validations:
                                          - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                            message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                            reason: FieldValueInvalid
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                              message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                              reason: FieldValueInvalid
                                      matchExpressions:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements that must all hold.
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          description: One requirement of a label.
                                          x-kubernetes-validations:
                                            - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                              message: "In and NotIn need values, Exists and DoesNotExist take none"
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                          properties:
                                            key:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label.
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                  message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                  reason: FieldValueInvalid
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                              type: string
                                              description: How the label is compared.
                                            values:
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              description: "Values for In and NotIn; none for the others."
                                              items:
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                    reason: FieldValueInvalid
                                  namespaces:
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    description: "Namespaces of those pods, by name. Default: the cluster's."
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                  topologyKey:
                                    type: string
                                    minLength: 1
                                    maxLength: 317
                                    description: Label of nodes that says what counts as the same place.
                                    x-kubernetes-validations:
                                      - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                        message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                        reason: FieldValueInvalid
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              description: Should hold.
                              items:
                                type: object
                                required:
                                  - weight
                                  - podAffinityTerm
                                description: One preference.
                                properties:
                                  weight:
                                    type: integer
                                    minimum: 1
                                    maximum: 100
                                    description: How much it counts.
                                  podAffinityTerm:
                                    type: object
                                    required:
                                      - topologyKey
                                    description: "Pods, and what counts as the same place."
                                    properties:
                                      labelSelector:
                                        type: object
                                        description: Which pods.
                                        properties:
                                          matchLabels:
                                            type: object
                                            maxProperties: 64
                                            description: Labels that must have these values.
                                            x-kubernetes-validations:
                                              - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                                message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                reason: FieldValueInvalid
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                  message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                  reason: FieldValueInvalid
                                          matchExpressions:
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            description: Requirements that must all hold.
                                            items:
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              description: One requirement of a label.
                                              x-kubernetes-validations:
                                                - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                                  message: "In and NotIn need values, Exists and DoesNotExist take none"
                                                  reason: FieldValueInvalid
                                                  fieldPath: ".values"
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label.
                                                  x-kubernetes-validations:
                                                    - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                      message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                      reason: FieldValueInvalid
                                                operator:
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  type: string
                                                  description: How the label is compared.
                                                values:
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  description: "Values for In and NotIn; none for the others."
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                        message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                        reason: FieldValueInvalid
                                      namespaceSelector:
                                        type: object
                                        description: "Namespaces of those pods, by label."
                                        properties:
                                          matchLabels:
                                            type: object
                                            maxProperties: 64
                                            description: Labels that must have these values.
                                            x-kubernetes-validations:
                                              - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                                message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                reason: FieldValueInvalid
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                  message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                  reason: FieldValueInvalid
                                          matchExpressions:
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            description: Requirements that must all hold.
                                            items:
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              description: One requirement of a label.
                                              x-kubernetes-validations:
                                                - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                                  message: "In and NotIn need values, Exists and DoesNotExist take none"
                                                  reason: FieldValueInvalid
                                                  fieldPath: ".values"
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label.
                                                  x-kubernetes-validations:
                                                    - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                      message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                      reason: FieldValueInvalid
                                                operator:
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  type: string
                                                  description: How the label is compared.
                                                values:
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  description: "Values for In and NotIn; none for the others."
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                        message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                        reason: FieldValueInvalid
                                      namespaces:
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        description: "Namespaces of those pods, by name. Default: the cluster's."
                                        items:
                                          type: string
                                          minLength: 1
                                          maxLength: 63
                                      topologyKey:
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                        description: Label of nodes that says what counts as the same place.
                                        x-kubernetes-validations:
                                          - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                            message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                            reason: FieldValueInvalid
                        podAntiAffinity:
                          type: object
                          description: Away from which pods.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              description: Must hold.
                              items:
                                type: object
                                required:
                                  - topologyKey
                                description: "Pods, and what counts as the same place."
                                properties:
                                  labelSelector:
                                    type: object
                                    description: Which pods.
                                    properties:
                                      matchLabels:
                                        type: object
                                        maxProperties: 64
                                        description: Labels that must have these values.
                                        x-kubernetes-validations:
                                          - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                            message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                            reason: FieldValueInvalid
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                              message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                              reason: FieldValueInvalid
                                      matchExpressions:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements that must all hold.
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          description: One requirement of a label.
                                          x-kubernetes-validations:
                                            - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                              message: "In and NotIn need values, Exists and DoesNotExist take none"
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                          properties:
                                            key:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label.
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                  message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                  reason: FieldValueInvalid
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                              type: string
                                              description: How the label is compared.
                                            values:
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              description: "Values for In and NotIn; none for the others."
                                              items:
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                    reason: FieldValueInvalid
                                  namespaceSelector:
                                    type: object
                                    description: "Namespaces of those pods, by label."
                                    properties:
                                      matchLabels:
                                        type: object
                                        maxProperties: 64
                                        description: Labels that must have these values.
                                        x-kubernetes-validations:
                                          - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                            message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                            reason: FieldValueInvalid
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                              message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                              reason: FieldValueInvalid
                                      matchExpressions:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements that must all hold.
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          description: One requirement of a label.
                                          x-kubernetes-validations:
                                            - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                              message: "In and NotIn need values, Exists and DoesNotExist take none"
                                              reason: FieldValueInvalid
                                              fieldPath: ".values"
                                          properties:
                                            key:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label.
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                  message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                  reason: FieldValueInvalid
                                            operator:
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                              type: string
                                              description: How the label is compared.
                                            values:
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              description: "Values for In and NotIn; none for the others."
                                              items:
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                    message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                    reason: FieldValueInvalid
                                  namespaces:
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    description: "Namespaces of those pods, by name. Default: the cluster's."
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                  topologyKey:
                                    type: string
                                    minLength: 1
                                    maxLength: 317
                                    description: Label of nodes that says what counts as the same place.
                                    x-kubernetes-validations:
                                      - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                        message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                        reason: FieldValueInvalid
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              description: Should hold.
                              items:
                                type: object
                                required:
                                  - weight
                                  - podAffinityTerm
                                description: One preference.
                                properties:
                                  weight:
                                    type: integer
                                    minimum: 1
                                    maximum: 100
                                    description: How much it counts.
                                  podAffinityTerm:
                                    type: object
                                    required:
                                      - topologyKey
                                    description: "Pods, and what counts as the same place."
                                    properties:
                                      labelSelector:
                                        type: object
                                        description: Which pods.
                                        properties:
                                          matchLabels:
                                            type: object
                                            maxProperties: 64
                                            description: Labels that must have these values.
                                            x-kubernetes-validations:
                                              - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                                message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                reason: FieldValueInvalid
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                  message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                  reason: FieldValueInvalid
                                          matchExpressions:
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            description: Requirements that must all hold.
                                            items:
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              description: One requirement of a label.
                                              x-kubernetes-validations:
                                                - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                                  message: "In and NotIn need values, Exists and DoesNotExist take none"
                                                  reason: FieldValueInvalid
                                                  fieldPath: ".values"
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label.
                                                  x-kubernetes-validations:
                                                    - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                      message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                      reason: FieldValueInvalid
                                                operator:
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  type: string
                                                  description: How the label is compared.
                                                values:
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  description: "Values for In and NotIn; none for the others."
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                        message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                        reason: FieldValueInvalid
                                      namespaceSelector:
                                        type: object
                                        description: "Namespaces of those pods, by label."
                                        properties:
                                          matchLabels:
                                            type: object
                                            maxProperties: 64
                                            description: Labels that must have these values.
                                            x-kubernetes-validations:
                                              - rule: 'self.all(key, key.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"))'
                                                message: 'keys must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                reason: FieldValueInvalid
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                  message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                  reason: FieldValueInvalid
                                          matchExpressions:
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            description: Requirements that must all hold.
                                            items:
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              description: One requirement of a label.
                                              x-kubernetes-validations:
                                                - rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"
                                                  message: "In and NotIn need values, Exists and DoesNotExist take none"
                                                  reason: FieldValueInvalid
                                                  fieldPath: ".values"
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label.
                                                  x-kubernetes-validations:
                                                    - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                                      message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                                      reason: FieldValueInvalid
                                                operator:
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  type: string
                                                  description: How the label is compared.
                                                values:
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  description: "Values for In and NotIn; none for the others."
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                                        message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                                        reason: FieldValueInvalid
                                      namespaces:
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        description: "Namespaces of those pods, by name. Default: the cluster's."
                                        items:
                                          type: string
                                          minLength: 1
                                          maxLength: 63
                                      topologyKey:
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                        description: Label of nodes that says what counts as the same place.
                                        x-kubernetes-validations:
                                          - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                            message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                            reason: FieldValueInvalid
                    tolerations:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      description: Taints of nodes that members tolerate.
                      items:
                        type: object
                        description: One taint that is tolerated.
                        x-kubernetes-validations:
                          - rule: "!has(self.operator) || self.operator != 'Exists' || !has(self.value) || self.value == ''"
                            message: "Exists takes no value: remove it, or use Equal"
                            reason: FieldValueForbidden
                            fieldPath: ".value"
                          - rule: "(has(self.key) && self.key != '') || (has(self.operator) && self.operator == 'Exists')"
                            message: must be there unless the operator is Exists
                            reason: FieldValueRequired
                            fieldPath: ".key"
                          - rule: "!has(self.tolerationSeconds) || (has(self.effect) && self.effect == 'NoExecute')"
                            message: goes with the effect NoExecute only
                            reason: FieldValueForbidden
                            fieldPath: ".tolerationSeconds"
                        properties:
                          key:
                            type: string
                            minLength: 1
                            maxLength: 317
                            description: "Taint. Absent with Exists: every taint."
                            x-kubernetes-validations:
                              - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                reason: FieldValueInvalid
                          operator:
                            enum:
                              - Equal
                              - Exists
                            type: string
                            description: "Whether the value counts. Absent: Equal."
                          value:
                            type: string
                            maxLength: 63
                            description: Value for Equal.
                            x-kubernetes-validations:
                              - rule: 'self.matches("^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$")'
                                message: 'must be the value of a label: at most 63 letters, digits, "-", "_" and "."; in quotes where YAML reads a number or true'
                                reason: FieldValueInvalid
                          effect:
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                            type: string
                            description: "Effect of the taint. Absent: every effect."
                          tolerationSeconds:
                            type: integer
                            minimum: 0
                            maximum: 2147483647
                            description: "How long a NoExecute taint is tolerated. Absent: for ever."
                    topologySpreadConstraints:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - topologyKey
                        - whenUnsatisfiable
                      description: "How members are spread. Absent: over nodes and over zones as evenly as can be. [] leaves it to the scheduler."
                      items:
                        type: object
                        required:
                          - topologyKey
                          - whenUnsatisfiable
                          - maxSkew
                        description: "How members are spread. Their labels are the operator's concern."
                        properties:
                          topologyKey:
                            type: string
                            minLength: 1
                            maxLength: 317
                            description: "Label of nodes, as topology.kubernetes.io/zone."
                            x-kubernetes-validations:
                              - rule: 'self.matches("^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$")'
                                message: 'must be letters, digits, "-", "_" and ".", at most 63, behind an optional prefix like example.com/'
                                reason: FieldValueInvalid
                          whenUnsatisfiable:
                            enum:
                              - DoNotSchedule
                              - ScheduleAnyway
                            type: string
                            description: What happens to a member that cannot be placed so.
                          maxSkew:
                            type: integer
                            minimum: 1
                            maximum: 7
                            description: By how many members two places may differ.
                    priorityClassName:
                      type: string
                      maxLength: 253
                      description: PriorityClass of the pods. Change it and the members are restarted in turn.
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")'
                          message: 'must be the name of a PriorityClass: lower case letters, digits, "-" and "."'
                          reason: FieldValueInvalid
                paused:
                  type: boolean
                  default: false
                  description: "Hands off: the operator changes nothing of this cluster. Its members fail over all the same."
                deletionProtection:
                  type: boolean
                  default: false
                  description: "Refuses to delete the MysqlCluster while it is true. Not what is around it: who deletes the namespace deletes the volume claims."
            status:
              type: object
              description: What was seen of the cluster.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the spec that this status is about.
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: "What holds now; Ready, Reconciling and Stalled as kstatus means them."
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    description: One thing that holds or does not.
                    properties:
                      type:
                        type: string
                        description: What it is about.
                      status:
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        type: string
                        description: Whether it holds.
                      reason:
                        type: string
                        description: "CamelCase, stable; for programs."
                      message:
                        type: string
                        description: "For people; says what to do next."
                      lastTransitionTime:
                        type: string
                        description: "When the status last changed (RFC 3339)."
                      observedGeneration:
                        type: integer
                        description: Generation of the spec that it is about.
                primary:
                  type: string
                  description: The member that takes writes.
                epoch:
                  type: integer
                  description: Number of the current primaryship.
                replicas:
                  type: integer
                  description: Voters that exist.
                readyMembers:
                  type: string
                  description: "Members that do their part, of those declared: 3/3."
                selector:
                  type: string
                  description: "Labels of the voters' pods, for the scale subresource."
                members:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: Every member.
                  items:
                    type: object
                    required:
                      - name
                      - role
                      - state
                      - why
                      - fenced
                    description: One member.
                    properties:
                      name:
                        type: string
                        description: Name of the member and of its pod.
                      role:
                        enum:
                          - primary
                          - replica
                          - reader
                        type: string
                        description: What it is now.
                      state:
                        type: string
                        description: "A member state of the agent, or unreachable."
                      why:
                        type: string
                        description: One sentence about the state.
                      gtidExecuted:
                        type: string
                        description: Transactions that it has executed.
                      lagMs:
                        type: number
                        description: Milliseconds behind the primary. Absent on the primary and when unknown.
                      errant:
                        type: string
                        description: GTIDs that the cluster does not have.
                      fenced:
                        type: boolean
                        description: Whether clients are kept out.
                      version:
                        type: string
                        description: Version of its mysqld.
                      local:
                        type: object
                        required:
                          - agentPid
                          - mysqlPort
                          - dataDir
                        description: "Only on a laptop: the processes behind the member."
                        properties:
                          agentPid:
                            type: integer
                            description: Process of the agent.
                          mysqldPid:
                            type: integer
                            description: Process of mysqld.
                          mysqlPort:
                            type: integer
                            description: Port of mysqld on 127.0.0.1.
                          mysqlAddress:
                            type: string
                            description: "Where mysqld itself listens, host:port."
                          dataDir:
                            type: string
                            description: Folder of the data.
                lastFailover:
                  type: object
                  required:
                    - at
                    - to
                    - cause
                    - unavailableMs
                  description: The latest change of primary.
                  properties:
                    at:
                      type: string
                      description: "When the new primary opened (RFC 3339)."
                    from:
                      type: string
                      description: The primary before.
                    to:
                      type: string
                      description: The primary after.
                    cause:
                      type: string
                      description: Why.
                    unavailableMs:
                      type: integer
                      description: Milliseconds without writes.
                    lostTransactions:
                      type: integer
                      description: "Acknowledged transactions lost. Absent after a recovery from a lost majority: nobody knows how many."
                quorumLoss:
                  type: object
                  required:
                    - since
                    - term
                  description: "Only while quorumLossPolicy: degrade waits for a majority that is known to be gone."
                  properties:
                    since:
                      type: string
                      description: "From when spec.ha.quorumLossTimeout counts (RFC 3339)."
                    term:
                      type: integer
                      description: "Raft's term at the members that are left: with another one the time begins anew."
                endpoints:
                  type: object
                  required:
                    - primary
                    - replicas
                  description: Where clients connect.
                  properties:
                    primary:
                      type: string
                      description: "For writes: host:port."
                    replicas:
                      type: string
                      description: "For reads: host:port."
                failovers:
                  type: array
                  x-kubernetes-list-type: atomic
                  description: "The latest changes of primary with their steps, newest first."
                  items:
                    type: object
                    required:
                      - epoch
                      - kind
                      - cause
                      - noticedAt
                      - steps
                    description: One change of primary.
                    properties:
                      epoch:
                        type: integer
                        description: The epoch that began with it.
                      kind:
                        enum:
                          - bootstrap
                          - failover
                          - switchover
                        type: string
                        description: "Whether it was the first primary, unplanned or planned."
                      cause:
                        type: string
                        description: Why.
                      from:
                        type: string
                        description: The primary before.
                      to:
                        type: string
                        description: The primary after. Absent until one is elected.
                      noticedAt:
                        type: string
                        description: "When it was noticed, or when writes were shut (RFC 3339)."
                      unavailableMs:
                        type: integer
                        description: Milliseconds without writes. Absent while it is going on.
                      steps:
                        type: array
                        x-kubernetes-list-type: atomic
                        description: "What took how long, in the order of time."
                        items:
                          type: object
                          required:
                            - name
                            - afterMs
                          description: One step.
                          properties:
                            name:
                              type: string
                              description: What was reached.
                            afterMs:
                              type: number
                              description: Milliseconds after it was noticed.
                operations:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - operation
                    - id
                  description: "The latest planned operations, newest first: none is carried out twice."
                  items:
                    type: object
                    required:
                      - operation
                      - id
                      - state
                      - message
                      - startedAt
                    description: "One planned operation, asked for by annotation."
                    properties:
                      operation:
                        type: string
                        maxLength: 63
                        description: "What was asked for: switchover, restart, restart-member, rebuild or recover."
                      id:
                        type: string
                        maxLength: 63
                        description: "Which request: the ID in its annotation, or degrade/TIME where quorumLossPolicy has asked."
                      state:
                        enum:
                          - Running
                          - Done
                          - Refused
                          - Failed
                        type: string
                        description: "Running: being carried out. Done. Refused: nothing was done. Failed: it was begun and has not succeeded."
                      message:
                        type: string
                        description: "For people; says what happened, or what to do."
                      member:
                        type: string
                        description: "The member that it is about, as far as the request names one."
                      from:
                        type: string
                        description: "Switchover: the primary before."
                      to:
                        type: string
                        description: "Switchover: the primary after."
                      epoch:
                        type: integer
                        description: "Switchover: epoch of the primary before, then of the one after. Recover: the last epoch of what was lost."
                      podUid:
                        type: string
                        description: "Restart of a member: its pod that was there before."
                      acceptedAt:
                        type: string
                        description: "Rebuild: when the member took it up (RFC 3339). Absent until then."
                      writesShutMs:
                        type: integer
                        description: "Switchover: milliseconds without writes."
                      startedAt:
                        type: string
                        description: "When it was taken up (RFC 3339)."
                      finishedAt:
                        type: string
                        description: "When it ended (RFC 3339). Absent while it runs."
                credentialsSecret:
                  type: string
                  description: Secret with what an application needs to log in.
---
# Generated from api/src/v1 by npm run generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqldatabases.radondb.com
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  group: radondb.com
  names:
    kind: MysqlDatabase
    listKind: MysqlDatabaseList
    plural: mysqldatabases
    singular: mysqldatabase
    shortNames:
      - myd
    categories:
      - radondb
      - all
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].status'
          description: Whether it is as declared.
        - name: Status
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].reason'
          description: Why it is ready or not.
        - name: Cluster
          type: string
          jsonPath: ".spec.clusterRef.name"
          description: The MysqlCluster.
        - name: Schema
          type: string
          jsonPath: ".status.schema"
          description: The schema that there is.
        - name: Charset
          type: string
          jsonPath: ".spec.characterSet"
          description: Character set of new tables.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: When it was made.
        - name: Message
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].message'
          description: What to do next.
          priority: 1
      selectableFields:
        - jsonPath: ".spec.clusterRef.name"
        - jsonPath: ".spec.clusterRef.namespace"
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          description: "A schema of a MysqlCluster: character set, collation, reclaim policy."
          x-kubernetes-validations:
            - rule: "(has(self.spec.name) ? self.spec.name : self.metadata.name) == (has(oldSelf.spec.name) ? oldSelf.spec.name : oldSelf.metadata.name)"
              message: "cannot be changed: put it back, and make another MysqlDatabase for the other name"
              reason: FieldValueForbidden
              fieldPath: ".spec.name"
            - rule: "size((has(self.spec.name) ? self.spec.name : self.metadata.name)) <= 64"
              message: 'must be 1 to 64 characters without quotes, backslash, "/", ";", "*", "%" or a blank at its ends: the object''s name is longer, so write spec.name'
              reason: FieldValueInvalid
              fieldPath: ".spec.name"
            - rule: "!((has(self.spec.name) ? self.spec.name : self.metadata.name).lowerAscii() in ['mysql', 'sys', 'performance_schema', 'information_schema', 'radondb'])"
              message: "is a schema of the server or of the operator: take another name"
              reason: FieldValueForbidden
              fieldPath: ".spec.name"
          properties:
            apiVersion:
              type: string
              description: "Group and version of the kind: radondb.com/v1."
            kind:
              type: string
              description: The kind of object.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                  maxLength: 253
                  description: Name of the object.
            spec:
              type: object
              required:
                - clusterRef
              description: What the schema should be.
              x-kubernetes-validations:
                - rule: "!has(self.collation) || !has(self.characterSet) || self.collation == self.characterSet || self.collation.startsWith(self.characterSet + '_')"
                  message: "must be a collation of the character set: its name begins with it"
                  reason: FieldValueInvalid
                  fieldPath: ".collation"
              properties:
                clusterRef:
                  type: object
                  required:
                    - name
                  description: The cluster. It cannot be changed.
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "cannot be changed: put it back, and make another object for the other cluster"
                      reason: FieldValueForbidden
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 40
                      description: Name of the MysqlCluster.
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")'
                          message: 'must be the name of a MysqlCluster: lower case letters, digits and "-", at most 40'
                          reason: FieldValueInvalid
                    namespace:
                      type: string
                      minLength: 1
                      maxLength: 63
                      description: "Namespace of the MysqlCluster, which must allow this object's namespace (spec.accounts). Absent: the same."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")'
                          message: 'must be the name of a namespace: lower case letters, digits and "-"'
                          reason: FieldValueInvalid
                name:
                  type: string
                  minLength: 1
                  maxLength: 64
                  description: "Name of the schema; cannot be changed. Default: the object's name."
                  x-kubernetes-validations:
                    - rule: "self.matches(\"^[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%]([^\\\\x00-\\\\x1f\\\\x7f\\\"'`\\\\\\\\/;*%]*[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%])?$\")"
                      message: 'must be 1 to 64 characters without quotes, backslash, "/", ";", "*", "%" or a blank at its ends'
                      reason: FieldValueInvalid
                characterSet:
                  enum:
                    - utf8mb4
                    - utf8mb3
                    - ascii
                    - binary
                    - latin1
                    - latin2
                    - latin5
                    - latin7
                    - ucs2
                    - utf16
                    - utf16le
                    - utf32
                    - armscii8
                    - big5
                    - cp1250
                    - cp1251
                    - cp1256
                    - cp1257
                    - cp850
                    - cp852
                    - cp866
                    - cp932
                    - dec8
                    - eucjpms
                    - euckr
                    - gb18030
                    - gb2312
                    - gbk
                    - geostd8
                    - greek
                    - hebrew
                    - hp8
                    - keybcs2
                    - koi8r
                    - koi8u
                    - macce
                    - macroman
                    - sjis
                    - swe7
                    - tis620
                    - ujis
                  type: string
                  default: utf8mb4
                  description: Character set of new tables.
                collation:
                  type: string
                  minLength: 1
                  maxLength: 64
                  description: "Collation of new tables. Absent: the character set's own."
                  x-kubernetes-validations:
                    - rule: 'self.matches("^[a-z0-9]+(_[a-z0-9]+)*$")'
                      message: "must be the name of a collation, as utf8mb4_0900_ai_ci"
                      reason: FieldValueInvalid
                reclaimPolicy:
                  enum:
                    - Retain
                    - Delete
                  type: string
                  default: Retain
                  description: What becomes of the schema and all its tables when the MysqlDatabase is deleted.
            status:
              type: object
              description: What was seen of the schema.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the spec that this status is about.
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: "What holds now; Ready, Reconciling and Stalled as kstatus means them."
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    description: One thing that holds or does not.
                    properties:
                      type:
                        type: string
                        description: What it is about.
                      status:
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        type: string
                        description: Whether it holds.
                      reason:
                        type: string
                        description: "CamelCase, stable; for programs."
                      message:
                        type: string
                        description: "For people; says what to do next."
                      lastTransitionTime:
                        type: string
                        description: "When the status last changed (RFC 3339)."
                      observedGeneration:
                        type: integer
                        description: Generation of the spec that it is about.
                schema:
                  type: string
                  description: The schema that exists for this object.
---
# Generated from api/src/v1 by npm run generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqlusers.radondb.com
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  group: radondb.com
  names:
    kind: MysqlUser
    listKind: MysqlUserList
    plural: mysqlusers
    singular: mysqluser
    shortNames:
      - myu
    categories:
      - radondb
      - all
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].status'
          description: Whether it is as declared.
        - name: Status
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].reason'
          description: Why it is ready or not.
        - name: Cluster
          type: string
          jsonPath: ".spec.clusterRef.name"
          description: The MysqlCluster.
        - name: User
          type: string
          jsonPath: ".spec.user"
          description: "Name to log in with, when it is not the object's."
        - name: Hosts
          type: string
          jsonPath: ".spec.hosts"
          description: From where.
          priority: 1
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: When it was made.
        - name: Message
          type: string
          jsonPath: '.status.conditions[?(@.type=="Ready")].message'
          description: What to do next.
          priority: 1
      selectableFields:
        - jsonPath: ".spec.clusterRef.name"
        - jsonPath: ".spec.clusterRef.namespace"
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          description: "An account of a MysqlCluster: hosts, grants, TLS, limits, password."
          x-kubernetes-validations:
            - rule: "(has(self.spec.user) ? self.spec.user : self.metadata.name) == (has(oldSelf.spec.user) ? oldSelf.spec.user : oldSelf.metadata.name)"
              message: "cannot be changed: put it back, and make another MysqlUser for the other name"
              reason: FieldValueForbidden
              fieldPath: ".spec.user"
            - rule: "size((has(self.spec.user) ? self.spec.user : self.metadata.name)) <= 32"
              message: 'must be 1 to 32 of letters, digits, "_", "-", "." and "@", beginning with a letter, digit or "_": the object''s name is longer, so write spec.user'
              reason: FieldValueInvalid
              fieldPath: ".spec.user"
            - rule: "!((has(self.spec.user) ? self.spec.user : self.metadata.name).lowerAscii() in ['root', 'event_scheduler', 'system user'] || (has(self.spec.user) ? self.spec.user : self.metadata.name).lowerAscii().startsWith('mysql.') || (has(self.spec.user) ? self.spec.user : self.metadata.name).lowerAscii().startsWith('radondb_'))"
              message: "is an account of the server or of the operator (root, mysql.…, radondb_…): take another name"
              reason: FieldValueForbidden
              fieldPath: ".spec.user"
          properties:
            apiVersion:
              type: string
              description: "Group and version of the kind: radondb.com/v1."
            kind:
              type: string
              description: The kind of object.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                  maxLength: 253
                  description: Name of the object.
            spec:
              type: object
              required:
                - clusterRef
                - passwordSecretRef
              description: What the account should be.
              properties:
                clusterRef:
                  type: object
                  required:
                    - name
                  description: The cluster. It cannot be changed.
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "cannot be changed: put it back, and make another object for the other cluster"
                      reason: FieldValueForbidden
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 40
                      description: Name of the MysqlCluster.
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")'
                          message: 'must be the name of a MysqlCluster: lower case letters, digits and "-", at most 40'
                          reason: FieldValueInvalid
                    namespace:
                      type: string
                      minLength: 1
                      maxLength: 63
                      description: "Namespace of the MysqlCluster, which must allow this object's namespace (spec.accounts). Absent: the same."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")'
                          message: 'must be the name of a namespace: lower case letters, digits and "-"'
                          reason: FieldValueInvalid
                user:
                  type: string
                  minLength: 1
                  maxLength: 32
                  description: "Name to log in with; cannot be changed. Default: the object's name."
                  x-kubernetes-validations:
                    - rule: 'self.matches("^[A-Za-z0-9_][A-Za-z0-9_.@-]*$")'
                      message: 'must be 1 to 32 of letters, digits, "_", "-", "." and "@", beginning with a letter, digit or "_"'
                      reason: FieldValueInvalid
                hosts:
                  type: array
                  minItems: 1
                  maxItems: 32
                  x-kubernetes-list-type: set
                  description: "From where: addresses, patterns (10.0.%) and networks (10.0.0.0/16), as the server sees them. Default: [%], pinned when the object is made."
                  items:
                    type: string
                    minLength: 1
                    maxLength: 255
                    x-kubernetes-validations:
                      - rule: 'self.matches("^[0-9A-Fa-f:.%_]+(/[0-9.]+)?$")'
                        message: "must be an address (10.0.0.7), a pattern (10.0.%) or a network (10.0.0.0/255.255.0.0 or /16), or %: names of hosts are not looked up"
                        reason: FieldValueInvalid
                grants:
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  description: "What the account may do. What is not declared here is revoked. Default: nothing but to log in."
                  items:
                    type: object
                    required:
                      - privileges
                      - schema
                    description: Privileges in one place.
                    x-kubernetes-validations:
                      - rule: "!has(self.table) || self.schema != '*'"
                        message: "needs one schema: name it in place of *"
                        reason: FieldValueInvalid
                        fieldPath: ".table"
                      - rule: "!has(self.columns) || has(self.table)"
                        message: "need a table: add it beside schema"
                        reason: FieldValueInvalid
                        fieldPath: ".columns"
                      - rule: "self.schema.lowerAscii() != 'sys' || self.privileges.all(name, name in ['SELECT', 'EXECUTE', 'SHOW VIEW', 'ALL'])"
                        message: "must be of SELECT, EXECUTE, SHOW VIEW on sys, which is the server's"
                        reason: FieldValueForbidden
                        fieldPath: ".privileges"
                      - rule: "self.schema.lowerAscii() != 'performance_schema' || self.privileges.all(name, name in ['SELECT', 'ALL'])"
                        message: "must be of SELECT on performance_schema, which is the server's"
                        reason: FieldValueForbidden
                        fieldPath: ".privileges"
                      - rule: "!has(self.columns) || self.privileges.all(name, name in ['SELECT', 'INSERT', 'UPDATE', 'REFERENCES', 'ALL'])"
                        message: "must be of SELECT, INSERT, UPDATE, REFERENCES for columns"
                        reason: FieldValueInvalid
                        fieldPath: ".privileges"
                    properties:
                      privileges:
                        type: array
                        minItems: 1
                        maxItems: 64
                        x-kubernetes-list-type: set
                        description: "Privileges, in capitals: SELECT, CREATE VIEW. ALL is everything that a schema can have. Those that lead past what keeps acknowledged writes safe are refused."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: 'self.matches("^[A-Z]+([ _][A-Z]+)*$")'
                              message: "must be a privilege in capitals, as SELECT or SHOW VIEW"
                              reason: FieldValueInvalid
                            - rule: "!(self in ['SUPER', 'CONNECTION_ADMIN', 'SYSTEM_VARIABLES_ADMIN', 'SESSION_VARIABLES_ADMIN', 'PERSIST_RO_VARIABLES_ADMIN', 'SERVICE_CONNECTION_ADMIN', 'BINLOG_ADMIN', 'BINLOG_ENCRYPTION_ADMIN', 'OPTIMIZE_LOCAL_TABLE', 'SHUTDOWN', 'CLONE_ADMIN', 'TRANSACTION_GTID_TAG'])"
                              message: "is never granted, because it lets an account write where the cluster has shut writes out: remove it"
                              reason: FieldValueForbidden
                            - rule: "!(self in ['RELOAD'])"
                              message: "is never granted, because it allows RESET BINARY LOGS AND GTIDS: take FLUSH_TABLES, FLUSH_STATUS or FLUSH_USER_RESOURCES: remove it"
                              reason: FieldValueForbidden
                            - rule: "!(self in ['BACKUP_ADMIN'])"
                              message: "is never granted, because it lets another server clone everything, the accounts and their passwords included: remove it"
                              reason: FieldValueForbidden
                            - rule: "!(self in ['REPLICATION SLAVE', 'REPLICATION_SLAVE_ADMIN', 'REPLICATION_APPLIER', 'GROUP_REPLICATION_ADMIN', 'GROUP_REPLICATION_STREAM'])"
                              message: "is never granted, because it lets it acknowledge or replay transactions in place of a member: remove it"
                              reason: FieldValueForbidden
                            - rule: "!(self in ['CREATE USER', 'CREATE ROLE', 'DROP ROLE', 'ROLE_ADMIN', 'SYSTEM_USER', 'PROXY', 'SET_ANY_DEFINER', 'ALLOW_NONEXISTENT_DEFINER', 'AUTHENTICATION_POLICY_ADMIN', 'PASSWORDLESS_USER_ADMIN', 'FLUSH_PRIVILEGES'])"
                              message: "is never granted, because it leads to any other account, the operator's own included: remove it"
                              reason: FieldValueForbidden
                            - rule: "!(self in ['FILE', 'CREATE TABLESPACE', 'ENCRYPTION_KEY_ADMIN', 'TABLE_ENCRYPTION_ADMIN', 'INNODB_REDO_LOG_ARCHIVE', 'INNODB_REDO_LOG_ENABLE', 'RESOURCE_GROUP_ADMIN', 'SENSITIVE_VARIABLES_OBSERVER', 'AUDIT_ADMIN', 'AUDIT_ABORT_EXEMPT', 'FIREWALL_EXEMPT', 'TELEMETRY_LOG_ADMIN'])"
                              message: "is never granted, because it reaches the server and its files past SQL: remove it"
                              reason: FieldValueForbidden
                      schema:
                        type: string
                        minLength: 1
                        maxLength: 64
                        description: "A schema, taken literally, or *: all but the server's and the operator's own, which are at most read."
                        x-kubernetes-validations:
                          - rule: "self.matches(\"^\\\\*$|^[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%]([^\\\\x00-\\\\x1f\\\\x7f\\\"'`\\\\\\\\/;*%]*[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%])?$\")"
                            message: 'must be 1 to 64 characters without quotes, backslash, "/", ";", "*", "%" or a blank at its ends; or "*" alone'
                            reason: FieldValueInvalid
                          - rule: "!(self.lowerAscii() in ['mysql', 'radondb', 'information_schema'])"
                            message: "is a schema of the server or of the operator: nobody is given rights there"
                            reason: FieldValueForbidden
                      table:
                        type: string
                        minLength: 1
                        maxLength: 64
                        description: "A table or view. Absent: the whole schema."
                        x-kubernetes-validations:
                          - rule: "self.matches(\"^[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%]([^\\\\x00-\\\\x1f\\\\x7f\\\"'`\\\\\\\\/;*%]*[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%])?$\")"
                            message: 'must be 1 to 64 characters without quotes, backslash, "/", ";", "*", "%" or a blank at its ends'
                            reason: FieldValueInvalid
                      columns:
                        type: array
                        minItems: 1
                        maxItems: 64
                        x-kubernetes-list-type: set
                        description: "Columns of the table. Absent: the whole table."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 64
                          x-kubernetes-validations:
                            - rule: "self.matches(\"^[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%]([^\\\\x00-\\\\x1f\\\\x7f\\\"'`\\\\\\\\/;*%]*[^\\\\x00-\\\\x20\\\\x7f\\\"'`\\\\\\\\/;*%])?$\")"
                              message: 'must be 1 to 64 characters without quotes, backslash, "/", ";", "*", "%" or a blank at its ends'
                              reason: FieldValueInvalid
                      withGrantOption:
                        type: boolean
                        description: "Whether the account may hand them on; the same in all grants in one place. Default: false."
                tls:
                  type: object
                  description: What a connection must bring beside the password.
                  x-kubernetes-validations:
                    - rule: "!(has(self.issuer) || has(self.subject)) || !has(self.require) || self.require == 'x509'"
                      message: "must be x509, or be left out, beside issuer or subject: they are of a certificate"
                      reason: FieldValueInvalid
                      fieldPath: ".require"
                  properties:
                    require:
                      enum:
                        - none
                        - ssl
                        - x509
                      type: string
                      description: "ssl: an encrypted connection. x509: also a certificate that the cluster trusts. Default: none, or x509 with issuer or subject."
                    issuer:
                      type: string
                      minLength: 1
                      maxLength: 512
                      description: "The certificate's issuer, as /C=DE/O=Example/CN=CA."
                      x-kubernetes-validations:
                        - rule: "self.matches(\"^[^\\\\x00-\\\\x1f\\\\x7f]+$\")"
                          message: must be text without line breaks
                          reason: FieldValueInvalid
                    subject:
                      type: string
                      minLength: 1
                      maxLength: 512
                      description: "The certificate's subject, as /C=DE/O=Example/CN=app."
                      x-kubernetes-validations:
                        - rule: "self.matches(\"^[^\\\\x00-\\\\x1f\\\\x7f]+$\")"
                          message: must be text without line breaks
                          reason: FieldValueInvalid
                limits:
                  type: object
                  description: What the account may use at most.
                  properties:
                    maxQueriesPerHour:
                      type: integer
                      minimum: 0
                      maximum: 2147483647
                      default: 0
                      description: "Statements in an hour, on each server. 0: any number."
                    maxUpdatesPerHour:
                      type: integer
                      minimum: 0
                      maximum: 2147483647
                      default: 0
                      description: "Writes in an hour, on each server. 0: any number."
                    maxConnectionsPerHour:
                      type: integer
                      minimum: 0
                      maximum: 2147483647
                      default: 0
                      description: "New connections in an hour, on each server. 0: any number."
                    maxUserConnections:
                      type: integer
                      minimum: 0
                      maximum: 2147483647
                      default: 0
                      description: "Connections at a time, on each server. 0: what the setting max_user_connections says."
                passwordSecretRef:
                  type: object
                  required:
                    - name
                  description: Where the password is. Change it there and the account has the new one.
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      description: "Name of the Secret, in the MysqlUser's namespace."
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")'
                          message: 'must be the name of a Secret: lower case letters, digits, "-" and "."'
                          reason: FieldValueInvalid
                    key:
                      type: string
                      minLength: 1
                      maxLength: 253
                      default: password
                      description: Key in the Secret.
                      x-kubernetes-validations:
                        - rule: 'self.matches("^[-._a-zA-Z0-9]+$")'
                          message: 'must be a key of a Secret: letters, digits, "-", "_" and "."'
                          reason: FieldValueInvalid
                keepOldPassword:
                  type: string
                  maxLength: 32
                  default: "1h"
                  description: "For how long the former password is valid as well after the Secret has changed, so that clients can be restarted in turn: 30m, 24h; 0s: not at all. At most 168h."
                  x-kubernetes-validations:
                    - rule: 'self.matches("^([0-9]{1,6}(ms|s|m|h)){1,4}$")'
                      message: "must be a duration like 30m, 24h or 0s"
                      reason: FieldValueInvalid
                    - rule: "!self.matches('^([0-9]{1,6}(ms|s|m|h)){1,4}$') || duration(self) <= duration('168h')"
                      message: "must be at most 168h, a week: until then all clients should have the new one"
                      reason: FieldValueInvalid
                reclaimPolicy:
                  enum:
                    - Retain
                    - Delete
                  type: string
                  default: Delete
                  description: What becomes of the account when the MysqlUser is deleted.
            status:
              type: object
              description: What was seen of the account.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the spec that this status is about.
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: "What holds now; Ready, Reconciling and Stalled as kstatus means them."
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    description: One thing that holds or does not.
                    properties:
                      type:
                        type: string
                        description: What it is about.
                      status:
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        type: string
                        description: Whether it holds.
                      reason:
                        type: string
                        description: "CamelCase, stable; for programs."
                      message:
                        type: string
                        description: "For people; says what to do next."
                      lastTransitionTime:
                        type: string
                        description: "When the status last changed (RFC 3339)."
                      observedGeneration:
                        type: integer
                        description: Generation of the spec that it is about.
                accounts:
                  type: array
                  x-kubernetes-list-type: set
                  description: "Accounts that exist for this object: 'app'@'%'."
                  items:
                    type: string
                passwordVersion:
                  type: string
                  description: resourceVersion of the Secret whose password is in force.
---
apiVersion: v1
kind: Namespace
metadata:
  name: radondb-system
  labels:
    app.kubernetes.io/part-of: radondb-mysql
    pod-security.kubernetes.io/enforce: restricted
---
# The operator before what has no class, never before databases that have one: a failover needs no operator. Nothing is evicted for it.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: radondb-operator
  labels:
    app.kubernetes.io/part-of: radondb-mysql
value: 100000
preemptionPolicy: Never
description: Controller and webhook of RadonDB MySQL.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: radondb-controller
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
---
# What the controller does in the namespaces of the clusters. It never writes a spec of our kinds.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: radondb-controller
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
rules:
  - apiGroups: [radondb.com]
    resources: [mysqlclusters]
    verbs: [get, list, watch]
  # patch: their finalizers, so that an account is dropped before its object goes.
  - apiGroups: [radondb.com]
    resources: [mysqlusers, mysqldatabases]
    verbs: [get, list, watch, patch]
  - apiGroups: [radondb.com]
    resources: [mysqlclusters/status, mysqlusers/status, mysqldatabases/status]
    verbs: [patch]
  # To be named as the owner that waits for its objects.
  - apiGroups: [radondb.com]
    resources: [mysqlclusters/finalizers]
    verbs: [update]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps, services, serviceaccounts]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, patch, update]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, patch]
  # patch: nobody can hand on a right that they do not have, and the members label their own pods and say when one is not ready.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # Whose accounts a cluster lets in may depend on a namespace's labels.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: radondb-controller
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: radondb-controller
subjects:
  - kind: ServiceAccount
    name: radondb-controller
    namespace: radondb-system
---
# Which of the two controllers works.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: radondb-controller
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [radondb-controller]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: radondb-controller
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: radondb-controller
subjects:
  - kind: ServiceAccount
    name: radondb-controller
    namespace: radondb-system
---
# Two, one of which works; the other one has everything in memory and takes over in seconds.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: radondb-controller
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: radondb-controller
  template:
    metadata:
      labels:
        app.kubernetes.io/name: radondb-controller
        app.kubernetes.io/part-of: radondb-mysql
    spec:
      serviceAccountName: radondb-controller
      priorityClassName: radondb-operator
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: radondb-controller
      containers:
        - name: controller
          image: radondb/mysql-operator:0.1.0
          args: [controller]
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=192 --max-semi-space-size=4
            # What a burst of TLS connections took is given back to the system.
            - name: MALLOC_ARENA_MAX
              value: "2"
            - name: MALLOC_TRIM_THRESHOLD_
              value: "131072"
            - name: MALLOC_MMAP_THRESHOLD_
              value: "131072"
            - name: RADONDB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: RADONDB_INSTANCE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Members get their agent from it. `images:` of a kustomization does not reach it: patch it as well.
            - name: RADONDB_AGENT_IMAGE
              value: radondb/mysql-agent:0.1.0
            # Of clusters that the webhook has not given one, as there.
            - name: RADONDB_MYSQL_IMAGES
              value: 8.4=mysql:8.4,9.7=mysql:9.7
          ports:
            - name: health
              containerPort: 8080
              protocol: TCP
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
            limits:
              memory: 320Mi
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 2
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            readOnlyRootFilesystem: true
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: radondb-controller
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: radondb-controller
---
# Who may reach the operator: probes and metrics both, and kube-apiserver (whose address nobody knows here) the webhook. What the
# controller itself reaches (kube-apiserver, the members' agents) is not narrowed: a policy cannot name the API server on every cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: radondb-controller
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-controller
    app.kubernetes.io/part-of: radondb-mysql
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: radondb-controller
  policyTypes: [Ingress]
  ingress:
    - ports:
        - protocol: TCP
          port: health
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: radondb-webhook
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: radondb-webhook
  policyTypes: [Ingress]
  ingress:
    - ports:
        - protocol: TCP
          port: https
        - protocol: TCP
          port: health
---
# The webhook writes nothing. It may look whether a cluster that is named exists, to warn when not. To have
# it warn of missing Secrets as well, let it `get` secrets; it asks for their metadata only.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: radondb-webhook
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: radondb-webhook
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
rules:
  - apiGroups: [radondb.com]
    resources: [mysqlclusters]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: radondb-webhook
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: radondb-webhook
subjects:
  - kind: ServiceAccount
    name: radondb-webhook
    namespace: radondb-system
---
# For the controller, which makes the webhook's certificates and tells kube-apiserver whom to trust. The
# Secret is within what it may do anyway.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: radondb-webhook-certificates
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    resourceNames: [radondb-webhook]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: radondb-webhook-certificates
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: radondb-webhook-certificates
subjects:
  - kind: ServiceAccount
    name: radondb-controller
    namespace: radondb-system
---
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
          image: radondb/mysql-operator:0.1.0
          args: [webhook]
          env:
            # What today's operator would choose: written into each new cluster, so that no later operator changes it.
            - name: RADONDB_MYSQL_IMAGES
              value: 8.4=mysql:8.4,9.7=mysql:9.7
            - name: NODE_OPTIONS
              value: --max-old-space-size=48 --max-semi-space-size=2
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
              memory: 192Mi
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
---
# What kube-apiserver asks the webhook about: our own kinds only, so that a webhook that is down keeps
# nothing else from being written. The controller writes `caBundle`; it has no place in Git.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: radondb-webhook
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
webhooks:
  - name: validate.radondb.com
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: radondb-system
        name: radondb-webhook
        path: /validate
        port: 443
    rules:
      # No DELETE: the policy radondb-deletion-protection guards it, and no namespace stays Terminating while the webhook is down.
      - apiGroups: [radondb.com]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [mysqlclusters, mysqlusers, mysqldatabases]
        scope: Namespaced
    matchConditions:
      # The controller writes status and finalizers, and never a spec.
      - name: not-the-controller
        expression: request.userInfo.username != 'system:serviceaccount:radondb-system:radondb-controller'
      # Labels, finalizers and whatever else leaves the spec alone; an object that is going away.
      - name: spec-changes
        expression: >-
          request.operation != 'UPDATE' || !has(object.metadata.deletionTimestamp) && (!has(object.spec) || !has(oldObject.spec) || object.spec != oldObject.spec)
    matchPolicy: Equivalent
    failurePolicy: Fail
    sideEffects: None
    timeoutSeconds: 5
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: radondb-webhook
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
webhooks:
  - name: default.radondb.com
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: radondb-system
        name: radondb-webhook
        path: /default
        port: 443
    rules:
      # On updates it keeps the version and the image that somebody leaves out; and it says everything that is wrong at once, before the
      # schema is checked.
      - apiGroups: [radondb.com]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [mysqlclusters, mysqlusers, mysqldatabases]
        scope: Namespaced
    matchConditions:
      # The controller writes status and finalizers, and never a spec.
      - name: not-the-controller
        expression: request.userInfo.username != 'system:serviceaccount:radondb-system:radondb-controller'
      # Labels, finalizers and whatever else leaves the spec alone; an object that is going away.
      - name: spec-changes
        expression: >-
          request.operation != 'UPDATE' || !has(object.metadata.deletionTimestamp) && (!has(object.spec) || !has(oldObject.spec) || object.spec != oldObject.spec)
    matchPolicy: Equivalent
    failurePolicy: Fail
    sideEffects: None
    timeoutSeconds: 5
    reinvocationPolicy: Never
---
# Deletion protection that needs no webhook: kube-apiserver decides by itself.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: radondb-deletion-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [radondb.com]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [mysqlclusters]
        scope: Namespaced
  validations:
    - expression: >-
        !has(oldObject.spec.deletionProtection) || oldObject.spec.deletionProtection != true
      messageExpression: >-
        'MysqlCluster "' + oldObject.metadata.name + '": spec.deletionProtection is true, so that nobody deletes it by mistake: set it to false first, then delete it again'
      message: "spec.deletionProtection is true: set it to false first, then delete the cluster again"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: radondb-deletion-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  policyName: radondb-deletion-protection
  validationActions: [Deny]
---
# With its kind every MysqlCluster goes, protected or not, and nobody is asked about each: `kubectl delete -f install.yaml` would do it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: radondb-kinds-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [customresourcedefinitions]
        scope: Cluster
  matchConditions:
    - name: ours
      expression: oldObject.spec.group == 'radondb.com'
  validations:
    - expression: >-
        has(oldObject.metadata.annotations) && 'radondb.com/allow-deletion' in oldObject.metadata.annotations && oldObject.metadata.annotations['radondb.com/allow-deletion'] == 'true'
      message: "with the kinds of radondb.com every MysqlCluster would be deleted, protected or not: if that is what you want, annotate them first (kubectl annotate crd NAME radondb.com/allow-deletion=true)"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: radondb-kinds-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  policyName: radondb-kinds-protection
  validationActions: [Deny]
