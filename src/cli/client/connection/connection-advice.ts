/** Says how to correct the connection's settings, in terms of the flags, file or variables that they came from. */
import type { OptionHints } from '../../../toolkit/control-api/remote/failure-causes.ts';
import { invocation } from '../../invocation.ts';
import {
  DEFAULT_DATA_DIR,
  isSelected,
  runningInstances,
  sharesNetwork,
  wasStartedHere,
} from '../../running-brokers.ts';
import type { ClientProperties } from './client-properties.ts';
import type { ClientFailure } from './client-sockets.ts';
import { clientAddresses, hasOtherDataThan, instancesAt } from './local-brokers.ts';
import { PASSWORD_VARIABLE } from './security-flags.ts';

export interface AdvisedClient extends ClientProperties {
  /** Only Ottla's own commands have flags such as `--tls`. The advice for any other client names settings. */
  readonly acceptsOttlaFlags?: true;
}

const CLEAR_TEXT_EFFECT = 'to send the password to another host without verified TLS';
const CLEAR_TEXT_FLAG = `--sasl-mechanism PLAIN ${CLEAR_TEXT_EFFECT}`;
const CERTIFICATE_FILE =
  '--command-config with a certificate that the broker trusts, in ssl.keystore.* or in ssl.certificate.location and ssl.key.location';

export function httpHints({ sasl }: ClientProperties): OptionHints {
  return {
    tls: '--tls',
    ca: "--ca FILE with the broker's CA certificate",
    certificate: CERTIFICATE_FILE,
    login: sasl?.credential === undefined ? '--user NAME:PASSWORD' : `${CLEAR_TEXT_FLAG}, because HTTP has no SCRAM`,
    token: 'its settings in --command-config',
  };
}

/** A client may have no file yet, or have its settings from `--command-property`. */
function placeOf({ path }: AdvisedClient): string {
  return path ?? "the client's settings (--command-config FILE)";
}

export function addressAdvice({ path, isFromVariables, acceptsOttlaFlags }: AdvisedClient): string {
  if (acceptsOttlaFlags) return 'Check the address in --bootstrap.';
  return isFromVariables
    ? `Check the address in ${path}.`
    : 'Check the address. For a cluster, give several addresses.';
}

/** A new broker on the port of a cluster's dead broker would be empty, and would keep that broker from returning. */
export async function noListenerAdvice(properties: AdvisedClient): Promise<string> {
  if (!properties.acceptsOttlaFlags) return addressAdvice(properties);
  const [instance] = await instancesAt(properties.bootstrap);
  if (instance === undefined) {
    const [own] = await runningInstances((each) => isSelected(each, { kind: 'default' }));
    if (own === undefined) return `Start a broker with "${invocation()}", or give its address with --bootstrap.`;
    const [address] = sharesNetwork(own) ? clientAddresses(own) : [];
    if (address !== undefined) return `This directory's broker runs at ${address}.`;
    return `"${invocation()} status" shows the node that runs in this directory. Give a broker's address with --bootstrap.`;
  }

  const sentences = [`Ottla is running as process ${instance.pid}, but does not serve there now.`];
  if (!wasStartedHere(instance)) sentences.push(`It was started in ${instance.workingDirectory}.`);
  sentences.push(`"${invocation()} status --port ${instance.listening[0]!.port}" shows its state.`);
  if (instance.brokers.length > 1 && hasOtherDataThan(instance)) {
    sentences.push(
      `This command did not try its other brokers, because ${DEFAULT_DATA_DIR} belongs to another cluster.`,
    );
  }
  return sentences.join(' ');
}

/** Says how to turn TLS on if it is off, and off if it is on. */
export function tlsSwitchAdvice(properties: AdvisedClient): string {
  const { path, acceptsOttlaFlags, flags, tls, sasl } = properties;
  const setting = `security.protocol=${sasl === null ? '' : 'SASL_'}${tls === null ? 'SSL' : 'PLAINTEXT'} in ${placeOf(properties)}`;
  if (!acceptsOttlaFlags) return `Set ${setting}.`;
  if (tls === null) return path === null ? 'Pass --tls.' : `Pass --tls, or set ${setting}.`;
  const given = [...(flags.tls === true ? ['--tls'] : []), ...(flags.ca === undefined ? [] : ['--ca'])];
  return given.length === 0 ? `Set ${setting}.` : `Leave out ${given.join(' and ')}.`;
}

export function missingLoginAdvice(properties: AdvisedClient): string {
  const { path, acceptsOttlaFlags, tls } = properties;
  const setting = `security.protocol=SASL_${tls === null ? 'PLAINTEXT' : 'SSL'}`;
  if (!acceptsOttlaFlags) return `Set ${setting} in ${placeOf(properties)}.`;
  return `Pass --user NAME:PASSWORD, or ${path === null ? 'a file with --command-config' : `set ${setting} in ${path}`}.`;
}

export function refusedLoginAdvice(properties: AdvisedClient, failure: ClientFailure): string {
  const { acceptsOttlaFlags, flags, sasl } = properties;
  const place = placeOf(properties);
  const { user, saslMechanism } = flags;
  const { enabled, isPlainWithheld } = failure;
  if (enabled?.length === 0) return user === undefined ? `Check security.protocol in ${place}.` : 'Leave out --user.';
  const isDetected = sasl!.logins.length > 1;
  const mechanism = saslMechanism === undefined ? `sasl.mechanism in ${place}` : '--sasl-mechanism';
  const clearTextSetting = `${mechanism} to PLAIN ${CLEAR_TEXT_EFFECT}`;
  if (enabled !== undefined) {
    if (isPlainWithheld === true) return acceptsOttlaFlags ? `Pass ${CLEAR_TEXT_FLAG}.` : `Set ${clearTextSetting}.`;
    return isDetected && acceptsOttlaFlags ? 'Configure the login with --command-config.' : `Change ${mechanism}.`;
  }
  const flag = user?.includes(':') === true ? '--user' : `--user and ${PASSWORD_VARIABLE}`;
  const check = `Check the login in ${user === undefined ? place : flag}${isDetected ? '' : `, and ${mechanism}`}.`;
  const usePlain = acceptsOttlaFlags ? `pass ${CLEAR_TEXT_FLAG}` : `set ${clearTextSetting}`;
  return isPlainWithheld === true ? `${check} If the user has no SCRAM credential, ${usePlain}.` : check;
}

export function refusedCertificateAdvice({ path, isFromVariables }: ClientProperties): string {
  if (isFromVariables) return `Set ssl.keystore.* in ${path} to a certificate that the broker trusts.`;
  return `Pass ${CERTIFICATE_FILE}.`;
}

export function untrustedBrokerAdvice(properties: AdvisedClient): string {
  const { path, acceptsOttlaFlags, flags } = properties;
  const host = 'that its certificate names this host';
  const namesNoCa = path === null && flags.ca === undefined;
  if (acceptsOttlaFlags && namesNoCa) return `Pass the broker's CA with --ca FILE, and check ${host}.`;
  const place = flags.ca === undefined ? `ssl.truststore.* or ssl.ca.location in ${placeOf(properties)}` : '--ca';
  return `Check that ${place} has the broker's CA, and ${host}.`;
}
