apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  replicas: 3
status:
  observedGeneration: 2
  primary: demo-0
  conditions:
    - type: Ready
      status: "True"
      reason: AllMembersReady
      message: 3 of 3 members are up; demo-0 is primary.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Reconciling
      status: "False"
      reason: InvalidSpec
      message: "Manual action is required: see the condition Stalled."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Stalled
      status: "True"
      reason: InvalidSpec
      message: "Invalid spec; the last valid spec remains in effect: spec.replicas must be 1 to 7 members"
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
  members:
    - name: demo-0
      role: primary
      state: primary
      why: Open.
      fenced: false
    - name: demo-1
      role: replica
      state: following
      why: Follows demo-0.
      fenced: false
    - name: demo-2
      role: replica
      state: following
      why: Follows demo-0.
      fenced: false
