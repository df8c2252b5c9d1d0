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
      message: "Cannot reach east at east.example.com:7443 (ETIMEDOUT)."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
  sites: { role: Standby, active: east, term: 1, lead: demo-0, link: Down }
