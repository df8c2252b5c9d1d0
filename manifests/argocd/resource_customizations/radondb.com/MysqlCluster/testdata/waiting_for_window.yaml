apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  maintenance:
    schedule: 0 2 * * SAT
    duration: 2h
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "True"
      reason: AllMembersReady
      message: 3 of 3 members are up; demo-0 is primary.
      lastTransitionTime: "2026-11-27T15:00:00Z"
    - type: MaintenancePending
      status: "True"
      reason: WaitingForWindow
      message: "Waiting for the maintenance window at 2026-11-28T02:00:00Z: restart of demo-0."
      lastTransitionTime: "2026-11-27T15:00:00Z"
