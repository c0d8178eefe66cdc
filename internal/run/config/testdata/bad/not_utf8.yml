clusters:
  - name: café
