/**
 * The security of the connections that a node opens. As in Kafka, a connection uses the protocol, the stores and the
 * login module of the listener that it dials, whether or not this node binds that listener.
 */

import type { Logger } from '../../base/logger.ts';
import { BrokerSettings } from '../../config/broker-settings.ts';
import { blamedSettings, ConfigError, settingError } from '../../config/config-key.ts';
import { usesSasl, usesTls } from '../../config/listener-protocols.ts';
import { ListenerSettings } from '../../config/listener-settings.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { RegistrationError } from '../../controller/registration-error.ts';
import { httpPoster } from '../../net/http-post.ts';
import type { NodeSocketFactory } from '../../net/node-socket.ts';
import { type SecurityFailure, securedSockets } from '../../net/secured-sockets.ts';
import type { ClientTls, ServerTls } from '../../net/tls-context.ts';
import type { NodeAddress } from '../../peers/controller-channel.ts';
import { PeerRejections } from '../../peers/peer-rejections.ts';
import { configuredLogin } from '../../security/sasl/client/configured-login.ts';
import type { SaslLogin } from '../../security/sasl/client/sasl-login.ts';
import {
  findLoginModules,
  isSaslMechanism,
  type JaasFile,
  type LoginModule,
  SASL_MECHANISMS,
} from '../../security/sasl/jaas.ts';
import { nodeLoginOf } from '../../security/sasl/node-login.ts';
import { SaslError } from '../../security/sasl/sasl-error.ts';
import { subjectOf } from '../../security/tls/distinguished-name.ts';
import { loadKeyMaterial } from '../../security/tls/key-material.ts';
import { allowsWeakCertificates } from '../../security/tls/tls-settings.ts';
import type { Platform } from '../platform.ts';

export type PeerListener = 'controller' | 'interBroker';

export interface NodePeersOptions {
  readonly config: NodeConfig;
  readonly tls: {
    clientOptions(listenerName: string): ClientTls | undefined;
    serverOptions(listenerName: string): ServerTls | null;
  };
  readonly jaasFile: () => JaasFile | null;
  readonly readFile: (path: string) => Buffer;
  readonly platform: Pick<Platform, 'openSocket' | 'clock' | 'random'>;
  readonly logger: Logger;
}

const MECHANISM_SETTINGS = {
  controller: 'sasl.mechanism.controller.protocol',
  interBroker: 'sasl.mechanism.inter.broker.protocol',
} as const;
const DEFAULT_TOKEN_TIMEOUT_MS = 5000;
const TOKEN_TIMEOUT_MAX_MS = 3_600_000;
const DENIAL_ADVICE =
  "Add this node's principal, which the other node logs, to super.users on every node, or allow it ClusterAction and " +
  'Create on the cluster.';

interface PeerLogin {
  readonly login: SaslLogin;
  readonly source: string;
  /** The user of a login with a password. */
  readonly userName?: string | undefined;
}

export class NodePeers {
  readonly #options: NodePeersOptions;
  readonly #rejections: PeerRejections;
  readonly #logins = new Map<PeerListener, PeerLogin>();

  constructor(options: NodePeersOptions) {
    this.#options = options;
    this.#rejections = new PeerRejections({ clock: options.platform.clock, logger: options.logger });
  }

  /** Loads the node's credentials. Rejects with ConfigError if one is missing. */
  async start(): Promise<void> {
    const { isBroker, isController, controllerListeners } = this.#options.config;
    // A controller without a controller listener is a single-node cluster. It never connects to another node, so it
    // needs no credentials.
    if (isController && controllerListeners.length === 0) return;
    await this.loadLogin('controller');
    if (isBroker) await this.loadLogin('interBroker');
  }

  /** Whether this node presents SASL credentials to other nodes. It is known after `start`. */
  get logsIn(): boolean {
    return this.#logins.size > 0;
  }

  /** The user that this broker is to another one with the same settings, or null if a token decides that. */
  get interBrokerUser(): string | null {
    const { tls } = this.#options;
    const { name, securityProtocol } = this.#listener('interBroker');
    if (usesSasl(securityProtocol)) return this.#logins.get('interBroker')?.userName ?? null;
    if (!usesTls(securityProtocol)) return 'ANONYMOUS';

    const server = tls.serverOptions(name);
    if (server?.clientAuth === 'none') return 'ANONYMOUS';
    const certificate = tls.clientOptions(name)?.context.certificates.own[0];
    return (certificate && server?.mapPrincipal?.(subjectOf(certificate.raw))) ?? null;
  }

  /** Returns a factory for sockets that connect to other nodes on the given listener. */
  sockets(listener: PeerListener, clientId: string): NodeSocketFactory {
    const { tls, platform } = this.#options;
    const { name, securityProtocol } = this.#listener(listener);
    return securedSockets({
      openSocket: platform.openSocket,
      tls: usesTls(securityProtocol) ? () => tls.clientOptions(name)! : null,
      login: this.#logins.get(listener)?.login ?? null,
      clientId,
      clock: platform.clock,
      onFailure: (failure) => this.#rejections.report({ ...failure, advice: this.#advice(listener, failure) }),
    });
  }

  readonly onDenied = (address: NodeAddress, apiName: string): void => {
    this.#rejections.report({ address, reason: `its authorizer denies this node ${apiName}`, advice: DENIAL_ADVICE });
  };

  /** Adds the likely cause to the error of a broker that could not join its cluster. */
  explained(error: unknown): unknown {
    const { latest } = this.#rejections;
    if (latest === null || !(error instanceof RegistrationError)) return error;
    return new RegistrationError(`${error.message.replace(/\.$/, '')}. ${latest}`);
  }

  #listener(listener: PeerListener): { readonly name: string; readonly securityProtocol: string } {
    const { controllerListenerNames, interBrokerListenerName, securityProtocols } = this.#options.config;
    const name = listener === 'controller' ? (controllerListenerNames[0] ?? '') : interBrokerListenerName;
    return { name, securityProtocol: securityProtocols.get(name) ?? 'PLAINTEXT' };
  }

  /** Rejects with ConfigError. */
  async loadLogin(listener: PeerListener): Promise<void> {
    const { config, jaasFile, platform } = this.#options;
    const { name, securityProtocol } = this.#listener(listener);
    if (!usesSasl(securityProtocol)) return;

    const setting = MECHANISM_SETTINGS[listener];
    const mechanism = config.text(setting);
    if (!isSaslMechanism(mechanism)) {
      const value = config.isSet(setting) ? `is ${mechanism}` : `is not set, and its default is ${mechanism}`;
      const problem =
        `This node logs in to other nodes on listener ${name}, but ${setting} ${value}, which Ottla does not support between nodes. ` +
        `Set it to one of ${SASL_MECHANISMS.join(', ')}, or give the nodes an SSL listener of their own.`;
      if (mechanism !== 'GSSAPI' || !config.isSingleNode) throw settingError(problem, setting);
      // GSSAPI is Kafka's default, and a single node never logs in. The problem is reported if another node joins.
      const login = { mechanism, authenticate: () => Promise.reject(new SaslError(problem)) };
      this.#logins.set(listener, { login, source: 'the JAAS configuration' });
      return;
    }

    const settings = new ListenerSettings(config, name, mechanism);
    const enabled = settings.list('sasl.enabled.mechanisms');
    const isServed = enabled.includes(mechanism) || (mechanism === 'PLAIN' && nodeLoginOf(config, name) !== undefined);
    if (config.listeners.some((bound) => bound.name === name) && !isServed) {
      throw settingError(
        `${setting} is ${mechanism}, which listener ${name} does not enable. Add it to ` +
          `${settings.nameAsSet('sasl.enabled.mechanisms')}, or choose one of ${enabled.join(', ')}.`,
        setting,
        settings.nameAsSet('sasl.enabled.mechanisms'),
      );
    }

    try {
      const module = findLoginModules(settings, mechanism, jaasFile)[0]!;
      const postTo = (url: URL) => this.#tokenPoster(url, module, settings);
      const onlyValidatesTokens =
        mechanism === 'OAUTHBEARER' &&
        module.options.size === 0 &&
        settings.textOrNull('sasl.login.callback.handler.class') === null;
      const login =
        listener === 'interBroker' && onlyValidatesTokens
          ? this.#loginWithoutToken(module)
          : await configuredLogin({ mechanism, module, settings, postTo, ...platform });
      const userName = mechanism === 'OAUTHBEARER' ? undefined : module.options.get('username');
      this.#logins.set(listener, { login, source: module.source, userName });
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw settingError(
        `This node logs in to other nodes with ${mechanism} (${setting}). ${error.message}`,
        setting,
        ...blamedSettings(error),
      );
    }
  }

  /** As in Kafka, a broker starts without a token for the inter-broker listener, because a single broker needs none. */
  #loginWithoutToken({ source }: LoginModule): SaslLogin {
    const problem = `${source} has no options, so this broker has no token to log in to other brokers with`;
    this.#options.logger.warn(
      `${problem}. If the cluster has several brokers, get tokens from sasl.oauthbearer.token.endpoint.url with ` +
        'OAuthBearerLoginCallbackHandler, or set inter.broker.listener.name to another listener.',
    );
    return { mechanism: 'OAUTHBEARER', authenticate: () => Promise.reject(new SaslError(problem)) };
  }

  /**
   * As in Kafka, the connection to an HTTPS token endpoint uses the `ssl.*` options of the login module, and not the
   * listener's key store and trust store.
   */
  async #tokenPoster(url: URL, { options }: LoginModule, settings: ListenerSettings) {
    const { config, readFile } = this.#options;
    const withoutStores = [...config.settings].filter(([name]) => !/(^|\.)ssl\.|^log\.dirs$/.test(name));
    const stores = [...options].filter(([name]) => name.startsWith('ssl.'));
    const storeSettings = new ListenerSettings(new BrokerSettings(new Map([...withoutStores, ...stores])), '');
    const timeoutOf = (name: 'sasl.login.connect.timeout.ms' | 'sasl.login.read.timeout.ms'): number =>
      Math.min(Math.max(settings.numberOrNull(name) ?? 0, 0) || DEFAULT_TOKEN_TIMEOUT_MS, TOKEN_TIMEOUT_MAX_MS);
    return httpPoster({
      url,
      stores: await loadKeyMaterial(storeSettings, readFile),
      allowsWeakCertificates: allowsWeakCertificates(config.settings),
      timeoutMs: timeoutOf('sasl.login.connect.timeout.ms') + timeoutOf('sasl.login.read.timeout.ms'),
    });
  }

  #advice(listener: PeerListener, { layer }: SecurityFailure): string {
    const { name } = this.#listener(listener);
    const protocol = `that listener ${name} has the same security protocol on both nodes`;
    if (layer === 'sasl') {
      return `Check the credential in ${this.#logins.get(listener)?.source}, ${MECHANISM_SETTINGS[listener]}, and ${protocol}.`;
    }
    return `Check that each node's trust store accepts the other's certificate, that the certificate names the host, and ${protocol}.`;
  }
}
