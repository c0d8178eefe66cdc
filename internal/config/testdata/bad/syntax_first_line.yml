clusters: {]
