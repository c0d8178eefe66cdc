clusters:
  - name: prod
    zookeeper:
      chroot: /kafka
