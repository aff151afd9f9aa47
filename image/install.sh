#!/bin/bash
# Creates the users, folders, commands and start files of Apache's, Confluent's and Bitnami's images.
set -euo pipefail
image=/opt/ottla/image

# In Confluent's image, sh is Bash, so health checks and scripts use `echo -e`, `[[` and /dev/tcp with it.
ln -sf bash /bin/sh

groupadd --non-unique --gid 1000 appuser
useradd --non-unique --uid 1000 --gid 1000 --create-home appuser

# Docker gives a new volume the owner and mode of the image's folder, so these modes let any user id run the image.
# There is no sticky bit, because Testcontainers replaces files with `sed -i`.
install -d -o 1000 -g 1000 -m 777 \
  /var/lib/ottla{,/data} /var/lib/kafka{,/data} /var/lib/zookeeper{,/data,/log} /var/log/kafka \
  /tmp/{kafka-logs,kraft-combined-logs} /kafka{,/kafka-logs} \
  /etc/kafka{,/docker,/secrets,/kraft} /etc/confluent/docker /mnt/shared/config \
  /opt/kafka{,/config,/config/kraft,/data,/logs} /bitnami{,/kafka,/kafka/data,/kafka/config} /opt/bitnami/kafka/config
mkdir -p /opt/{,bitnami/}{kafka,zookeeper}/bin /opt/bitnami/scripts/{kafka,schema-registry,zookeeper}

# Commands for Strimzi's image name bin/ and config/ relative to the working directory.
ln -s /opt/kafka/{bin,config} /var/lib/ottla
ln -s /opt/ottla/dist/bundle/main.cjs /usr/local/bin/ottla
commands=(
  kafka-{acls,broker-api-versions,cluster,configs,consumer-groups,get-offsets,reassign-partitions,run-class,storage,topics}
  kafka-{,avro-,json-schema-,protobuf-}console-{producer,consumer} kafka-{leader,preferred-replica}-election
  {kafka,zookeeper}-server-{start,stop} kafka-{delete-records,metadata-quorum}
  # These only say what to use instead.
  connect-{distributed,internal-topics,mirror-maker,plugin-path,standalone} schema-registry-{run-class,start,stop} trogdor
  kafka-{client-metrics,console-share-consumer,consumer-offset-checker,delegation-tokens,dump-log,e2e-latency}
  kafka-{features,groups,jmx,log-dirs,metadata-shell,mirror-maker,replica-verification,transactions}
  kafka-{producer,consumer,share-consumer}-perf-test kafka-{share,streams}-groups kafka-streams-application-reset
  kafka-verifiable-{producer,consumer} zookeeper-{security-migration,shell} zk{Cleanup,Cli}
)
for folder in /usr/bin /opt/kafka/bin /opt/bitnami/kafka/bin; do
  for name in "${commands[@]}"; do
    ln -s $image/bin/kafka-command "$folder/$name"
    ln -s $image/bin/kafka-command "$folder/$name.sh"
  done
done
for file in /usr/bin/{cub,ub,zkServer} {/usr,/opt/kafka}/bin/zkServer.sh /opt/{,bitnami/}zookeeper/bin/zk{Cleanup,Cli,Server}.sh; do
  ln -s $image/bin/kafka-command "$file"
done

for file in /etc/kafka/docker/run /__cacert_entrypoint.sh {,/opt/bitnami/scripts/{kafka,schema-registry,zookeeper}}/{entrypoint,run}.sh /usr/bin/start-kafka.sh; do
  # These are copies, because a file that is mounted over a link would replace the link's target.
  install $image/bin/entrypoint "$file"
done
install $image/confluent/ensure /opt/bitnami/scripts/kafka/setup.sh
install -o 1000 -g 1000 -m 777 $image/confluent/* /etc/confluent/docker
for folder in {/opt/kafka/config,/etc/kafka}{,/kraft} /opt/bitnami/kafka/config; do
  install -o 1000 -g 1000 -m 666 $image/server.properties "$folder"
done
for folder in /opt/kafka/config /etc/kafka /opt/bitnami/kafka/config; do
  printf '%s\n' dataDir=/tmp/zookeeper clientPort=2181 maxClientCnxns=0 admin.enableServer=false >"$folder/zookeeper.properties"
  chown 1000:1000 "$folder/zookeeper.properties"
  chmod 666 "$folder/zookeeper.properties"
done
# The files in kraft/ are those of Kafka 3, which scripts format without --standalone.
sed -i 's/^controller.quorum.bootstrap.servers=/controller.quorum.voters=1@/' {/opt/kafka/config,/etc/kafka}/kraft/server.properties
# The launcher compares a file with its original to find out whether the user has changed it.
mkdir $image/originals
cp --parents {/opt/kafka/config,/etc/kafka}{,/kraft}/server.properties /opt/bitnami/kafka/config/server.properties $image/originals
