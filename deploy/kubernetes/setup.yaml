# The volume of certificates and secrets, and the job that fills it. Everything else mounts folders of it, so this comes first:
# docs/operations/deploy.md, "In Kubernetes".
#
# It is a volume, and no Secret: of a Secret, old versions stay in etcd and its backups, and whoever has a key of the day that was
# destroyed here could still open cards that were erased. And private files have to belong to who reads them.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cluster, labels: {app.kubernetes.io/name: pinfold}}
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 100Mi}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: setup, labels: {app.kubernetes.io/name: pinfold}}
spec:
  template:
    metadata: {labels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: setup}}
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        # Once, when the volume is empty: afterwards it would open private files to the group, and they would be refused.
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: certs
          image: pinfold
          args:
            - certs
            - --out=/cluster/certs
            - --host=games.example.org,gateway # how phones and apps reach the gateways
            - --node=nats-0.nats,nats-1.nats,nats-2.nats
          securityContext: &container {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: &cluster [{name: cluster, mountPath: /cluster}]
      containers:
        - name: secrets
          image: pinfold
          args: [admin, secrets, /cluster/secrets]
          securityContext: *container
          volumeMounts: *cluster
      volumes: [{name: cluster, persistentVolumeClaim: {claimName: cluster}}]
