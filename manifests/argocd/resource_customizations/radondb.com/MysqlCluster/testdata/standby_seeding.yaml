apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  sites: { self: west, peer: { name: east }, secretName: link, active: east, term: 1 }
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "False"
      reason: PeerUnreachable
      message: "Waiting for an answer from east."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
  sites: { role: Standby, active: east, term: 1, link: Down }
