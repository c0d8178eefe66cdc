clusters:
  name: prod
