# Three simulated clusters of one class, in two waves: docs/fleets.md.
#
#   slipway apply -f examples/fleet
apiVersion: slipway.dev/v1alpha1
kind: Fleet
metadata:
  name: shop
spec:
  waves:
    - name: staging
      clusterSelector:
        matchLabels: {stage: staging}
      soak: 20s
    - name: production # all other clusters
      maxConcurrency: 2
      approval: true
