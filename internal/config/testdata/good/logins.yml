# Every way to log in. The test sets EVENKEEL_TEST_SECRET to hunter2.
clusters:
  - name: plain
    kafka:
      brokers: [k1:9092]
      min_insync_replicas: 2
      sasl: {mechanism: PLAIN, username: me, password: "${EVENKEEL_TEST_SECRET}", networks: [10.0.0.0/8, "2001:db8::/32"]}
  - name: scram
    kafka:
      brokers: [k1:9092]
      tls: &tls
        enabled: true
        ca_file: testdata/files/ca.pem
        cert_file: testdata/files/cert.pem
        key_file: testdata/files/key.pem
        server_name: k1.example.org
        insecure_skip_verify: true
      sasl: {mechanism: SCRAM-SHA-512, username: me, password_file: testdata/files/secret}
  - name: kerberos
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, server_name: "2001:db8::1"}
      sasl:
        mechanism: GSSAPI
        username: evenkeel/host.example.org
        kerberos:
          service_name: brokers
          realm: EXAMPLE.ORG
          config_file: testdata/files/krb5.conf
          keytab_file: testdata/files/keytab
          disable_fast: true
  - name: oauth
    kafka:
      brokers: [k1:9092]
      sasl:
        mechanism: OAUTHBEARER
        oauth:
          token_url: https://login.example.org/token?tenant=a
          client_id: evenkeel
          client_secret_file: testdata/files/secret
          scopes: [kafka, metrics]
          ca_file: testdata/files/ca.pem
          extensions: {logicalCluster: lkc-1}
  - name: oauth-beside-it
    kafka:
      brokers: [k1:9092]
      sasl:
        mechanism: OAUTHBEARER
        oauth: {token_url: "http://127.0.0.1:8080/token", client_id: evenkeel, client_secret: "${EVENKEEL_TEST_SECRET}"}
  - name: aws
    kafka:
      brokers: [k1:9092]
      sasl:
        mechanism: AWS_MSK_IAM
        aws: {region: eu-central-1, role_arn: "arn:aws:iam::123456789012:role/evenkeel", profile: kafka}
  - name: ensemble
    zookeeper:
      servers: [zk1:2281]
      tls: *tls
      auth: {username: me, password_file: testdata/files/secret}
      admin_server_port: 0
