apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nexusd
spec:
  template:
    spec:
      securityContext:
        # Otherwise each start would give the group access to all files.
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: nexusd
          env:
            # The root of a volume belongs to root, so the daemon creates a directory of its own.
            - name: NEXUSD_DATA_DIR
              value: /var/lib/nexusd/data
          volumeMounts:
            - name: data
              mountPath: /var/lib/nexusd
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # Twice data.max-bytes, which leaves room for the log of the database.
            storage: 2Gi
