clusters:
