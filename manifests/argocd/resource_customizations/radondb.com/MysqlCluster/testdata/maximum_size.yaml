apiVersion: radondb.com/v1
kind: MysqlCluster
metadata: { name: demo, namespace: shop, generation: 2 }
spec: { replicas: 3 }
status:
  observedGeneration: 2
  conditions:
    - { type: Ready, status: "True", reason: AllMembersReady, message: "All members are up." }
    - {
        type: VolumesExpanded,
        status: "False",
        reason: MaximumSizeReached,
        message: "data-demo-0 is more than 80% full and has reached the maximum of 20Gi.",
      }
