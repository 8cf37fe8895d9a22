apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: shop-staging
  labels: {stage: staging}
spec:
  topology:
    classRef: {name: simulated}
    version: v1.37.3
    controlPlane: {replicas: 1}
    workers:
      machineDeployments:
        - {class: worker, name: md-0, replicas: 1}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: shop-east
  labels: {stage: production}
spec:
  topology:
    classRef: {name: simulated}
    version: v1.37.3
    controlPlane: {replicas: 1}
    workers:
      machineDeployments:
        - {class: worker, name: md-0, replicas: 1}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: shop-west
  labels: {stage: production}
spec:
  topology:
    classRef: {name: simulated}
    version: v1.37.3
    controlPlane: {replicas: 1}
    workers:
      machineDeployments:
        - {class: worker, name: md-0, replicas: 1}
