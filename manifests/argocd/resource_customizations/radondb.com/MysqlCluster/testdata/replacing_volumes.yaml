apiVersion: radondb.com/v1
kind: MysqlCluster
metadata: { name: demo, namespace: shop, generation: 2 }
spec: { replicas: 3 }
status:
  observedGeneration: 2
  conditions:
    - { type: Ready, status: "True", reason: AllMembersReady, message: "All members are up." }
    - {
        type: VolumesReplaced,
        status: "False",
        reason: ReplacingVolumes,
        message: "Replacing the volumes one at a time: demo-1 is leaving the voters.",
      }
