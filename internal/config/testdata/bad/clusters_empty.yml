state_file: x
clusters: []
