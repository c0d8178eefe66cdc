clusters:
  -
