# Version 1 of the project file. Do not change it to make a test pass.
x-compacted: &compacted
  configs: { cleanup.policy: compact }
host: 127.0.0.1
port: 0
metricsPort: 0
registryPort: 0
ephemeral: true
emulate: 4.0
config:
  num.partitions: 4
tls: false
kerberos: false
awsIam: true
oidc: true
users:
  - { username: admin, password: 007 }
acl: true
acls:
  - { principal: "User:bob", producer: true, topic: orders }
schemaRegistry: true
schemaExport: ../schema-export.txt
schemaDir: schemas
schemas:
  order: schemas/orders-value.avsc
  count: { schema: '"long"' }
topics:
  - { name: orders, partitions: 3, seed: orders.jsonl }
  - payments:6
  - { <<: *compacted, name: prices, records: [{ key: tea, value: cheap }] }
env:
  BROKER: "{host}:{port}"
