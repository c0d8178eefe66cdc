# clusters:
