brokers: 3
tls: true
users:
  - { username: alice, password: secret }
config:
  num.partitions: 4
topics:
  - { name: orders, partitions: 3 }
