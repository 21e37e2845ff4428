# A Deployment and a Job with a daemon in each pod, see docs/operating/kubernetes.md#sidecars. The command line client stands for the applications.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: shop
resources:
  - namespace.yaml
  - deployment.yaml
  - job.yaml
components:
  - ../../components/sidecar
