/** ACLs, SCRAM users and client quotas. */

/** One ACL, as Kafka stores it. */
export interface Acl {
  /** Such as `User:bob`, or `User:*` for everyone. */
  readonly principal: string;
  /** The client's IP address, or `*` for any. */
  readonly host: string;
  readonly permission: 'ALLOW' | 'DENY';
  readonly operation:
    | 'ALL'
    | 'READ'
    | 'WRITE'
    | 'CREATE'
    | 'DELETE'
    | 'ALTER'
    | 'DESCRIBE'
    | 'CLUSTER_ACTION'
    | 'DESCRIBE_CONFIGS'
    | 'ALTER_CONFIGS'
    | 'IDEMPOTENT_WRITE'
    | 'CREATE_TOKENS'
    | 'DESCRIBE_TOKENS'
    | 'TWO_PHASE_COMMIT';
  readonly resourceType: 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER';
  /** The literal name `*` stands for every resource of the type. */
  readonly resourceName: string;
  readonly patternType: 'LITERAL' | 'PREFIXED';
}

/** Names resources. The first four fields are short for `resourceType` and `resourceName`. */
export interface AclResources {
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly cluster?: boolean;
  readonly resourceType?: Acl['resourceType'];
  readonly resourceName?: string;
}

/** Stands for one ACL for each of its operations and resources. An `Acl` is a rule too. */
export interface AclRule extends AclResources {
  /** A name without a type, such as `bob`, is short for `User:bob`. */
  readonly principal: string;
  /** Defaults to `*`. */
  readonly host?: string;
  /** Defaults to `ALLOW`. */
  readonly permission?: Acl['permission'];
  /** Defaults to `LITERAL`. */
  readonly patternType?: Acl['patternType'];
  readonly operation?: Acl['operation'];
  readonly operations?: readonly Acl['operation'][];
  /** Write, Describe and Create on `topic`, and Write and Describe on `transactionalId` if that is given. */
  readonly producer?: boolean;
  /** Read and Describe on `topic`, and Read on `group`. */
  readonly consumer?: boolean;
}

/** Selects the ACLs of a principal, or those that apply to one resource, also through a prefix or a wildcard. */
export interface AclFilter extends AclResources {
  readonly principal?: string;
}

/** One operation on one resource. */
export interface AclQuery extends AclResources {
  readonly principal: string;
  readonly operation: Exclude<Acl['operation'], 'ALL'>;
  /** The client's IP address. Defaults to 127.0.0.1. */
  readonly host?: string;
}

/** Says whether an operation is allowed, and why. */
export interface AclDecision {
  readonly allowed: boolean;
  /** With `no-acl`, no ACL matches, so `allow.everyone.if.no.acl.found` may still allow the operation. */
  readonly reason: 'acl' | 'no-acl' | 'super-user' | 'no-authorizer' | 'authorizer-function';
  /** The ACL that decides, if the reason is `acl`. */
  readonly acl: Acl | null;
  /** Explains the decision. The wording may change. */
  readonly message: string;
}

export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** A user that has SCRAM credentials. */
export interface ScramUser {
  readonly name: string;
  readonly credentials: readonly ScramCredential[];
}

export interface UserOptions {
  readonly password: string;
  /** Sets only the credential of this mechanism. By default, both are set. */
  readonly mechanism?: ScramMechanism;
  /** From 4096, which is the default, to 16384. */
  readonly iterations?: number;
}

/** A user, a client ID, both, or an IP address. The name `<default>` stands for all that have no quota of their own. */
export interface QuotaEntity {
  readonly user?: string;
  readonly clientId?: string;
  readonly ip?: string;
}

/** The quotas of a user, a client ID, both, or an IP address. */
export interface ClientQuota extends QuotaEntity {
  /** The limits by Kafka's names, such as `producer_byte_rate`. */
  readonly quotas: Readonly<Record<string, number>>;
}

/** The limits to change. `null` removes a limit. */
export type QuotaChanges = Readonly<Record<string, number | null>>;

/** A user's credential for one SCRAM mechanism. */
export interface ScramCredential {
  readonly mechanism: ScramMechanism;
  readonly iterations: number;
}
