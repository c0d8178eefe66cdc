clusters:
  - name: eu/prod
