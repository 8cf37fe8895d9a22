apiVersion: kubeadm.k8s.io/v1beta4
kind: UpgradeConfiguration
apply:
  kubernetesVersion: v1.34.4
  patches:
    directory: /var/lib/slipway/bootstrap/patches
