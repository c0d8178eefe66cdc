# The defaults; only image.repository has none.
image: {repository: registry.example.org/evenkeel}
