/** Connects a client command to the cluster and the standard streams, and turns its outcome into an exit code. */

import { setMaxListeners } from 'node:events';
import { OTTLA_FEATURE } from '../../base/client-traits.ts';
import { systemClock, systemRandom, systemTimer } from '../../base/system.ts';
import { isLoopback } from '../../config/listeners.ts';
import { checkedInput } from '../../toolkit/client/checked-input.ts';
import type { ClientSession } from '../../toolkit/client/client-session.ts';
import { ClusterClient } from '../../toolkit/client/cluster-client.ts';
import { stillRetrying, withPackageFailure } from '../../toolkit/client/request-errors.ts';
import { KAFKA_OPERATIONS } from '../../toolkit/control-api/kafka-operations.ts';
import type { OperationTable } from '../../toolkit/control-api/operation.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import type { ClientCommand } from './client-command.ts';
import { hasFeature } from './connection/broker-features.ts';
import { brokerNotice, doubtAboutBroker } from './connection/broker-notice.ts';
import { type ClientProperties, loadClientProperties } from './connection/client-properties.ts';
import { VERIFICATION_SETTING } from './connection/client-tls.ts';
import type { AdvisedClient } from './connection/connection-advice.ts';
import { connectionFlags } from './connection/connection-flags.ts';
import { warnOfFullDisks } from './connection/disk-warning.ts';
import { httpBackend } from './connection/http-backend.ts';
import { httpGroupInsight } from './connection/http-group-insight.ts';
import { httpInsight } from './connection/http-insight.ts';
import { httpRegistry, mayHaveSubjects } from './connection/http-registry.ts';
import { findLocalBrokers, withClusterAddresses } from './connection/local-brokers.ts';
import { SocketBrokers } from './connection/socket-brokers.ts';
import type { Context, KafkaOperation } from './context.ts';
import { exitCodeOf, INCOMPATIBLE_EXIT_CODE, IncompatibleSchemaError, NegativeResultError } from './exit-codes.ts';
import { Output, OutputClosedError, type OutputStream } from './output/output.ts';

export interface StandardStreams {
  readonly stdin: ReturnType<Context['input']>;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly env?: NodeJS.ProcessEnv;
}

/** Returns the exit code. */
export async function runClientCommand(command: ClientCommand, streams: StandardStreams): Promise<number> {
  const output = new Output({ stdout: streams.stdout, stderr: streams.stderr, isJson: command.json });
  const ended = new AbortController();
  setMaxListeners(0, ended.signal);
  let brokers: SocketBrokers | null = null;

  try {
    const given = await loadClientProperties(command, streams.env ?? {});
    const { bootstrap, needsAddress } = await chooseBootstrap(command, given, output);
    const properties: AdvisedClient = { ...given, bootstrap, acceptsOttlaFlags: true };
    // The shell into which a command is pasted may not have the variable.
    const address = given.usesBootstrapVariable || needsAddress ? given.bootstrap : command.bootstrap;
    output.connection = connectionFlags({ ...command, bootstrap: address });
    if (properties.tls?.trustsAnyCertificate === true) {
      output.warn(
        `The broker's certificate is not verified, because ${properties.path} turns off ${VERIFICATION_SETTING}.`,
      );
    }

    brokers = new SocketBrokers({
      bootstrap,
      properties,
      clientId: command.clientId,
      onFatal: (error) => ended.abort(error),
      onSlow: () => void warnOfFullDisks({ bootstrap, properties, output, session }),
    });
    const waits = { clock: systemClock, timer: systemTimer, signal: ended.signal };
    // The HTTP API is normally on only on loopback, and a remote broker is more likely to be Apache Kafka.
    const isLocal = bootstrap.every(({ host }) => isLoopback(host));
    const later: Backend = (name, input) => http(name, input);
    const insight = {
      ...httpGroupInsight(later, (): Promise<boolean> => hasFeature(client, OTTLA_FEATURE)),
      ...(isLocal && httpInsight(later)),
    };
    const client: ClusterClient = new ClusterClient({
      ...waits,
      brokers,
      insight,
      retryMs: command.retryMs,
      onOutage: (failure) => output.warn(stillRetrying(failure)),
    });
    const session = { ...waits, random: systemRandom, client, warn: (message: string) => output.warn(message) };

    const http: Backend = httpBackend({ bootstrap, properties, session });
    const registryOptions = { bootstrap, properties, session, url: command.registryUrl };
    const withRegistry = {
      ...session,
      registry: httpRegistry(registryOptions),
      mayHaveSubjects: () => mayHaveSubjects(registryOptions),
    };

    const operations: OperationTable<KafkaOperation, ClientSession> = KAFKA_OPERATIONS;
    await command.run({
      bootstrap,
      properties,
      session: withRegistry,
      kafka: async (name, input) =>
        operations[name].run(withRegistry, checkedInput<typeof name>(operations[name], input)),
      http,
      output,
      input: () => streams.stdin,
    });
    return 0;
  } catch (cause) {
    const error = withPackageFailure(cause);
    if (error instanceof OutputClosedError) return 0;
    if (error instanceof NegativeResultError) return INCOMPATIBLE_EXIT_CODE;
    if (!(error instanceof TestkitError)) throw error;
    output.error(error);
    return error instanceof IncompatibleSchemaError ? INCOMPATIBLE_EXIT_CODE : exitCodeOf(error.code);
  } finally {
    ended.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The command has ended.'));
    brokers?.close();
  }
}

/**
 * If the user may expect another broker, this refuses a destructive command, and otherwise says in one notice whose
 * broker the command reaches. `needsAddress` means that a suggested command would be refused without an address.
 */
async function chooseBootstrap(
  command: ClientCommand,
  { bootstrap, usesDefaultAddress }: ClientProperties,
  output: Output,
): Promise<{ readonly bootstrap: ClientProperties['bootstrap']; readonly needsAddress: boolean }> {
  const local = await findLocalBrokers(bootstrap, usesDefaultAddress);
  const { addresses, detour } = command.findsCluster
    ? await withClusterAddresses(bootstrap, local.instances, command)
    : { addresses: bootstrap };
  const doubt = usesDefaultAddress && command.usesBroker ? doubtAboutBroker(bootstrap[0]!, local, detour) : null;
  if (doubt !== null && command.isDestructive && !command.isDryRun)
    throw new TestkitError(
      'OTTLA_INVALID_ARGUMENT',
      `Nothing was changed, because this command has no address, and ${doubt}`,
    );

  // A file without an address may still be meant for another broker than this directory's.
  const noticed = command.propertiesFile === null ? local : { ...local, ownAddress: null };
  const notice = brokerNotice(bootstrap[0]!, noticed, {
    detour,
    namesOwner: command.isDestructive && usesDefaultAddress,
  });
  if (notice !== null && command.usesBroker && !command.json) output.notice(`ottla: ${notice}`);
  return { bootstrap: addresses, needsAddress: doubt !== null };
}
