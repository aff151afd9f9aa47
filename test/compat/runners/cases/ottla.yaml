topics:
  - name: declared
config:
  ottla.fetch.max.wait.ms: 123
