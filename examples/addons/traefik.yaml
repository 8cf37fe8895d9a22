---
# Traefik serves Ingress objects, as the default IngressClass. Its Service of type LoadBalancer gets an address from the add-on
# metallb or from a cloud controller.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: traefik
  namespace: "${NAMESPACE}"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://traefik.github.io/charts
  chartName: traefik
  version: 41.3.0
  releaseName: traefik
  namespace: traefik
  valuesTemplate: |
    deployment:
      replicas: 2 # one serves while the other's Machine is drained
    podDisruptionBudget:
      enabled: true
      maxUnavailable: 1
    topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: traefik
    global:
      checkNewVersion: false
