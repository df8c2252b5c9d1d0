apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  mysql:
    version: "9.7"
  upgrade:
    holdBeforePrimary: true
status:
  observedGeneration: 2
  mysqlVersion: "8.4"
  conditions:
    - type: Ready
      status: "True"
      reason: AllMembersReady
      message: 3 of 3 members are up; demo-0 is primary.
      lastTransitionTime: "2026-11-27T15:00:00Z"
    - type: Upgrading
      status: "True"
      reason: Held
      message: "Upgrade from MySQL 8.4 to 9.7: Only the primary, demo-0, still runs MySQL 8.4."
      lastTransitionTime: "2026-11-27T15:00:00Z"
