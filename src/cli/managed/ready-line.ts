/** The one line that a managed process prints on standard output. docs/reference/launchers.md describes its fields. */
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { OttlaError, type OttlaErrorCode } from '../../base/ottla-error.ts';
import { printable } from '../../base/printable.ts';
import { version } from '../../base/version.ts';
import { authorizerSettings } from '../../config/definitions/authorizer-settings.ts';
import { openOutput, STDOUT } from '../descriptor-output.ts';
import { bootstrapProtocol, bootstrapServesHttp, bootstrapServesRegistry, bootstrapUrl } from '../start-config.ts';
import { openControlPort } from './control-port.ts';
import type { Managed } from './managed-start.ts';

/** Adding a field does not change this version. */
const PROTOCOL = 1;

/** Opens the control port, and returns the fields of the line. */
export async function readyLine(managed: Managed, logger: Logger): Promise<object> {
  const { clusterId, brokers, metricsPort, security, links } = managed;
  const { config } = links().home;
  const securityProtocol = bootstrapProtocol(config);
  const servesHttp = bootstrapServesHttp(config);
  // The control port stands in for the Kafka ports of a cluster, which a test may take down, if it allows no more.
  const isOpen =
    managed.plan.cluster !== null &&
    servesHttp &&
    securityProtocol === 'PLAINTEXT' &&
    !authorizerSettings(config.settings).enforcesAcls;
  const control = await openControlPort({ cluster: links, clusterId, nodeId: brokers[0]!.nodeId, isOpen, logger });
  const brokerUrl = bootstrapUrl(config, brokers[0]!.address);
  const registryUrl = isOpen && config.registry.port === null ? control.url : managed.schemaRegistryUrl;
  const { saslMechanism = null, username = null, caFile = null } = security.client ?? {};
  // The launcher does not know the passwords of a project file.
  const password = managed.plan.file ? security.flags?.sasl?.users[0]?.password : undefined;
  return {
    event: 'ready',
    protocol: PROTOCOL,
    version,
    pid: process.pid,
    bootstrapServers: brokers.map(({ address }) => address).join(','),
    httpUrl: isOpen ? control.url : servesHttp ? brokerUrl : null,
    schemaRegistryUrl: bootstrapServesRegistry(config) ? registryUrl : null,
    controlUrl: control.url,
    controlToken: control.token,
    clusterId,
    brokers,
    metricsPort,
    client: { securityProtocol, saslMechanism, username, password, caFile, caCertificate: security.caCertificate },
    kerberos: security.kerberos,
    oidcTokenUrl: security.oidcTokenUrl(brokers[0]!.address),
    chaosSeed: managed.chaosSeed,
  };
}

export function failedLine(error: unknown): object {
  const code: OttlaErrorCode = error instanceof OttlaError ? error.code : 'OTTLA_START_FAILED';
  return { event: 'failed', code, message: errorMessage(error) };
}

export function printLine(line: object): void {
  openOutput(STDOUT).write(`${printable(JSON.stringify(line))}\n`);
}
