apiVersion: v1
kind: Service
metadata: { name: hashslot-node-INDEX }
spec:
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: hashslot-INDEX }
  ports:
    - { name: client, port: 6379 }
    - { name: bus, port: 16379 }
---
