/**
 * Kafka's controller acknowledges an ACL before the brokers enforce it. This module only ever turns a permission into a
 * denial, so it cannot delay a revocation or a Deny ACL.
 */
import { bindingKey, PERMISSION_TYPES } from '../../metadata/acl-binding.ts';
import { AclIndex } from '../../security/authorization/acl-index.ts';
import type { Operation, ResourceType } from '../../security/authorization/acl-types.ts';
import { javaHost } from '../../security/authorization/java-host.ts';
import type { Authorizer, Permissions } from '../../security/authorization/permissions.ts';
import { verdictOfAcls } from '../../security/authorization/verdict.ts';
import { errorCode } from '../../wire/errors.ts';
import { createAclsRequest, createAclsResponse } from '../../wire/schema/create-acls.ts';
import { describeAclsRequest, describeAclsResponse } from '../../wire/schema/describe-acls.ts';
import type { MetadataResponse } from '../../wire/schema/metadata.ts';
import type { LostRace } from '../evidence/race-notes.ts';
import type { RequestContext } from '../handler.ts';
import { holdsOnCluster } from '../shared/item-access.ts';
import { type RaceRule, type RaceServices, respondUnobserved, ruleOf } from './race-rule.ts';
import { RACES_MAX } from './race-table.ts';

const DENIED = 'TOPIC_AUTHORIZATION_FAILED';
/** The requests with which a client begins to use a topic. */
const DENIED_APIS = ['Metadata', 'Produce'];
/** All new grants share one race, because a broker applies them in order. An entry for each only marks it as new. */
const GRANTS_KEY = 'grants';

export function newGrantRules(services: RaceServices, authorizer: Authorizer): RaceRule[] {
  const { races } = services;
  const { acls } = authorizer;
  if (acls === undefined || services.usesZooKeeper) return [];
  return [
    ruleOf(createAclsRequest, createAclsResponse, async (request, context, handler) => {
      if (!holdsOnCluster(context.permissions, 'ALTER')) return handler.handle(request, context);
      const grants = request.creations
        .slice(0, RACES_MAX)
        .map((creation) => ({ ...creation, patternType: creation.resourcePatternType }))
        .filter((acl) => acl.permissionType === PERMISSION_TYPES.ALLOW && !acls.has(acl));
      if (grants.length === 0) return handler.handle(request, context);

      // The grants of a race that has ended must stay in force.
      if (races.get(GRANTS_KEY) === undefined) for (const acl of acls.all()) races.end(bindingKey(acl));
      for (const key of [GRANTS_KEY, ...grants.map(bindingKey)]) races.change({ kind: 'open', key });
      await services.announce();
      try {
        return await handler.handle(request, context);
      } finally {
        for (const acl of grants) races.change({ kind: acls.has(acl) ? 'confirm' : 'end', key: bindingKey(acl) });
        races.change({ kind: 'confirm', key: GRANTS_KEY });
      }
    }),

    // A broker enforces every ACL that it lists, so a program may wait for its grants with this request.
    ruleOf(describeAclsRequest, describeAclsResponse, (request, context, handler) => {
      races.end(GRANTS_KEY);
      return handler.handle(request, context);
    }),

    (api) => {
      if (!DENIED_APIS.includes(api.name)) return api;
      return ruleOf(api.request, api.handler.response, (request, context, handler) => {
        if (races.get(GRANTS_KEY) === undefined || request['acks'] === 0) return handler.handle(request, context);
        const permissions = new StalePermissions(services, authorizer, context);
        return Promise.resolve(handler.handle(request, { ...context, permissions })).then((response) => {
          if (permissions.lostTopics.size === 0) return response;
          for (const race of lostRaces(api.name, permissions.lostTopics, response))
            services.recorder.lost(context, race);
          return respondUnobserved(response);
        });
      })(api);
    },
  ];
}

/** A denial in Metadata may only hide the topic from a list, or change its authorized operations. */
function lostRaces(api: string, topics: ReadonlySet<string>, response: object | null): LostRace[] {
  const listed = (response as Partial<MetadataResponse> | null)?.topics ?? [];
  const codes = new Map(listed.map((topic) => [topic.name, topic.errorCode]));
  return [...topics].flatMap((topic) => {
    const isDenied = api === 'Produce' || codes.get(topic) === errorCode(DENIED);
    return isDenied || !codes.has(topic) ? { situation: 'new-grant', api, topic, error: isDenied ? DENIED : null } : [];
  });
}

/** Denies one request what only a new grant allows on a topic. The denial is neither logged nor counted. */
class StalePermissions implements Permissions {
  readonly isEnforced = true;
  readonly lostTopics = new Set<string>();
  readonly #services: RaceServices;
  readonly #authorizer: Authorizer;
  readonly #context: RequestContext;
  #oldAcls: AclIndex | undefined;

  constructor(services: RaceServices, authorizer: Authorizer, context: RequestContext) {
    this.#services = services;
    this.#authorizer = authorizer;
    this.#context = context;
  }

  allows(operation: Operation, type: ResourceType, name: string): boolean {
    return this.#context.permissions.allows(operation, type, name) && !this.#loses(operation, type, name);
  }

  allowsSilently(operation: Operation, type: ResourceType, name: string): boolean {
    return this.#context.permissions.allowsSilently(operation, type, name) && !this.#loses(operation, type, name);
  }

  allowsOnAny(operation: Operation, type: ResourceType): boolean {
    return this.#context.permissions.allowsOnAny(operation, type);
  }

  #loses(operation: Operation, resourceType: ResourceType, resourceName: string): boolean {
    if (resourceType !== 'TOPIC') return false;
    const { races, image, allowsIfNoAcl } = this.#services;
    const { principal, clientAddress, listenerName: listener } = this.#context.connection;
    const query = { principal, host: javaHost(clientAddress), operation, resourceType, resourceName, listener };
    const verdict = this.#authorizer.explain?.(query);
    if (verdict?.reason !== 'acl' || races.get(bindingKey(verdict.acl)) === undefined) return false;

    if (this.#oldAcls === undefined) {
      this.#oldAcls = new AclIndex();
      for (const [id, acl] of image().acls) if (races.get(bindingKey(acl)) === undefined) this.#oldAcls.set(id, acl);
    }
    if (verdictOfAcls(this.#oldAcls, query, allowsIfNoAcl).allowed) return false;
    const isLost = races.loses(GRANTS_KEY, this.#context);
    if (isLost) this.lostTopics.add(resourceName);
    return isLost;
  }
}
