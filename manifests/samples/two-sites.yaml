# Disaster recovery on one machine: east accepts writes, and west is its standby.
# In production, each cluster runs in a Kubernetes cluster of its own.
# See docs/guides/disaster-recovery.md.
#
#   npm start -- -f manifests/samples/two-sites.yaml
#   radondb site status east
#   radondb site switch east --to west
#
# On Kubernetes, both sites wait until you create their Secrets: kubectl radondb site pair east
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: east
spec:
  replicas: 3
  sites:
    self: east
    peer:
      name: west
      address: west-link:7443
    secretName: east-link
    # To switch sites, change active and raise term in both clusters.
    active: east
    term: 1
---
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: west
spec:
  replicas: 3
  sites:
    self: west
    peer:
      name: east
      address: east-link:7443
    secretName: west-link
    active: east
    term: 1
