# See docs/operating/containers.md#kubernetes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [roost.yaml]
images:
  - name: roost
    newName: registry.example.com/roost
    newTag: your-version
configMapGenerator:
  - name: roost-start
    files: [start.sh]
