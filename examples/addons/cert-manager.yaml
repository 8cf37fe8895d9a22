---
# cert-manager issues and renews certificates. An Ingress asks for one with a tls section and this annotation:
#
#   cert-manager.io/cluster-issuer: letsencrypt
#
# Let's Encrypt must reach the Ingress on port 80. Applying this accepts its subscriber agreement.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: cert-manager
  namespace: "${NAMESPACE}"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://charts.jetstack.io
  chartName: cert-manager
  version: v1.21.1
  releaseName: cert-manager
  namespace: cert-manager
  valuesTemplate: |
    crds:
      enabled: true
    webhook:
      replicaCount: 2 # while none answers, the API server refuses cert-manager's objects
---
# The chart cannot create the issuer, so this set delivers it.
apiVersion: addons.cluster.x-k8s.io/v1beta2
kind: ClusterResourceSet
metadata:
  name: cert-manager-issuer
  namespace: "${NAMESPACE}"
  annotations:
    slipway.dev/after-charts: "true" # the chart brings the issuer's kind and webhook
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  strategy: Reconcile
  resources:
    - kind: ConfigMap
      name: cert-manager-issuer
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: cert-manager-issuer
  namespace: "${NAMESPACE}"
data:
  issuer.yaml: |
    apiVersion: cert-manager.io/v1
    kind: ClusterIssuer
    metadata:
      name: letsencrypt
    spec:
      acme:
        server: https://acme-v02.api.letsencrypt.org/directory
        privateKeySecretRef:
          name: letsencrypt-account
        solvers:
          - http01:
              ingress:
                ingressClassName: traefik # the add-on traefik
