clusters:
  - name: ""
