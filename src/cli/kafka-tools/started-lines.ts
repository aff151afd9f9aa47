/** The lines of Apache Kafka's log for which scripts and Testcontainers wait. They are printed at every log level. */

export function kraftStartedLines(nodeId: number, { isBroker }: { readonly isBroker: boolean }): string[] {
  const ofBroker = [
    'Transitioning from RECOVERY to RUNNING',
    `[BrokerServer id=${nodeId}] Transition from STARTING to STARTED`,
  ];
  const ofNode = `[KafkaRaftServer nodeId=${nodeId}] Kafka Server started (kafka.server.KafkaRaftServer)`;
  return isBroker ? [...ofBroker, ofNode] : [ofNode];
}

export function zooKeeperStartedLines(nodeId: number): string[] {
  return [`[KafkaServer id=${nodeId}] started (kafka.server.KafkaServer)`];
}
