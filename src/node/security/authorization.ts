/** Chooses the node's authorizer, and keeps its ACLs up to date with the metadata image. */
import type { EventSink } from '../../base/event-log.ts';
import type { Logger } from '../../base/logger.ts';
import { AUTHORIZER_SETTING_NAMES, assertSuperUsers, authorizerSettings } from '../../config/authorizer-settings.ts';
import { ConfigError } from '../../config/config-key.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import type { AuthorizerFunction } from '../../security/authorization/authorization-request.ts';
import { Denials } from '../../security/authorization/denials.ts';
import { functionAuthorizer } from '../../security/authorization/function-authorizer.ts';
import { type Authorizer, NO_AUTHORIZER } from '../../security/authorization/permissions.ts';
import { StandardAuthorizer } from '../../security/authorization/standard-authorizer.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { Monitoring } from '../monitoring.ts';

/** The authorizer function of an embedded broker. */
export interface EmbeddedAuthorizer {
  readonly authorize: AuthorizerFunction;
  /** Recognizes the connections that the other nodes of an embedded cluster open. They bypass the function. */
  readonly isFromNode?: (connection: ConnectionContext) => boolean;
}

export interface AuthorizationOptions {
  readonly config: NodeConfig;
  readonly embedded: EmbeddedAuthorizer | undefined;
  readonly events: EventSink;
  readonly monitoring: Monitoring;
  readonly logger: Logger;
}

export class NodeAuthorization {
  readonly authorizer: Authorizer = NO_AUTHORIZER;
  /** Authorizes the request in an Envelope, which arrives on a node's connection but comes from a client. */
  readonly forwardedAuthorizer: Authorizer = NO_AUTHORIZER;
  #quorum: MetadataQuorum | null = null;

  /** Throws ConfigError. */
  constructor({ config, embedded, events, monitoring, logger }: AuthorizationOptions) {
    const settings = authorizerSettings(config.settings);
    if (!settings.enforcesAcls && embedded === undefined) {
      const names = AUTHORIZER_SETTING_NAMES.filter((name) => config.settings.has(name));
      if (names.length > 0) logger.warn('every client has full access: authorizer.class.name is not set', { names });
      return;
    }
    const denials = new Denials(events);
    monitoring.addSources((samples) => denials.collect(samples));
    if (embedded === undefined) {
      const isLoaded = (): boolean => this.#quorum?.hasCaughtUp === true;
      const standard = new StandardAuthorizer({ ...settings, denials, isLoaded });
      monitoring.addSources((samples) => samples.add('ottla_authorizer_acls', standard.aclCount));
      this.authorizer = standard;
      this.forwardedAuthorizer = standard;
      return;
    }
    if (settings.enforcesAcls || settings.allowsIfNoAcl) {
      const name = settings.enforcesAcls ? 'authorizer.class.name' : 'allow.everyone.if.no.acl.found';
      throw new ConfigError(`The authorizer option replaces ACLs, so it cannot be combined with ${name}. Remove one.`);
    }
    const { superUsers } = settings;
    assertSuperUsers(superUsers);
    const { authorize, isFromNode = () => false } = embedded;
    this.authorizer = functionAuthorizer({ authorize, superUsers, denials, isFromNode });
    this.forwardedAuthorizer = functionAuthorizer({ authorize, superUsers, denials, isFromNode: () => false });
  }

  /** Call this before any other image listener is added, so that an image's ACLs are in force as soon as it is visible. */
  follow(quorum: MetadataQuorum): void {
    const { authorizer } = this;
    if (!(authorizer instanceof StandardAuthorizer)) return;
    authorizer.update(quorum.image.acls, quorum.image.acls.keys());
    quorum.onImage(({ changedAcls }, { acls }) => {
      if (changedAcls.length > 0) authorizer.update(acls, changedAcls);
    });
    this.#quorum = quorum;
  }
}
