# The installation form in Rancher. The defaults come from values.yaml.
questions:
  - variable: images.operator.repository
    label: Operator image
    description: Such as registry.example.com/team/mysql-operator.
    type: string
    group: Images
    required: true
  - variable: images.operator.tag
    label: Operator tag
    description: The tag that the push printed.
    type: string
    group: Images
    required: true
  - variable: images.agent.repository
    label: Agent image
    description: Such as registry.example.com/team/mysql-agent.
    type: string
    group: Images
    required: true
  - variable: images.agent.tag
    label: Agent tag
    description: The tag that the push printed.
    type: string
    group: Images
    required: true
  - variable: controller.replicas
    label: Controller replicas
    type: int
    group: Operator
    min: 1
    max: 5
  - variable: webhook.replicas
    label: Webhook replicas
    type: int
    group: Operator
    min: 1
    max: 5
  - variable: webhook.port
    label: Webhook port
    description: Use 10250 on a private GKE cluster.
    type: int
    group: Network
    min: 1024
    max: 65535
  - variable: networkPolicies.enabled
    label: NetworkPolicies for the operator
    type: boolean
    group: Network
  - variable: monitoring.podMonitors.enabled
    label: PodMonitors
    description: Needs the CRDs of the Prometheus operator.
    type: boolean
    group: Monitoring
  - variable: monitoring.rules.enabled
    label: Alert rules
    description: Needs the CRDs of the Prometheus operator.
    type: boolean
    group: Monitoring
  - variable: monitoring.dashboards.enabled
    label: Grafana dashboards
    type: boolean
    group: Monitoring
  - variable: monitoring.dashboards.namespace
    label: Namespace of the dashboards
    description: Rancher Monitoring reads cattle-dashboards.
    type: string
    group: Monitoring
    show_if: monitoring.dashboards.enabled=true
