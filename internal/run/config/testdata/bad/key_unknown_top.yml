cluster: []
