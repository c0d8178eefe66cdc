# Everything off, and the configuration in a Secret that the chart does not know.
image: {repository: registry.example.org/evenkeel}
existingConfig: {secret: my-evenkeel}
persistence: {enabled: false}
serviceAccount: {create: false}
podDisruptionBudget: {enabled: false}
resources: null
logLevel: error
