clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181/kafka, zk2:2181]
      chroot: /other
