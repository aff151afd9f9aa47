# The fields of version 1 that ottla.yaml lacks.
from: ../snapshot.json
releaseVersion: 4.4
dataDir: data
brokers: 1
