clusters:
  - name: [prod]
