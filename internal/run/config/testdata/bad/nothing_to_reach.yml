clusters:
  - name: prod
