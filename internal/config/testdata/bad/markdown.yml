```yaml
clusters: [{name: prod, kafka: {brokers: [k1:9092]}}]
```
