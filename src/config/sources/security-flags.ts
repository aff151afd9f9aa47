/**
 * Translates `--tls`, `--user` and the flags that need it into Kafka's settings. Every listener gets the same protocol
 * and the same users, including the controller and inter-broker listeners, so that a client cannot bypass security
 * through another port.
 */
import { elementsOf } from '../config-value.ts';
import { baseName } from '../definitions/setting-names.ts';
import { controllerNamesOf, listenerProtocols } from '../listener-protocols.ts';
import type { SecurityProtocol } from '../listeners.ts';
import type { ListenerContext } from './listener-flags.ts';
import {
  INLINE_KEYTAB_OPTION,
  KERBEROS_LOGIN_MODULE,
  type Login,
  loginModuleSetting,
  loginModuleText,
  NODE_LOGIN_OPTION,
  PASSWORD_MECHANISMS,
} from './login-module-text.ts';

/** The flags together with the secrets generated for them. A supervisor sends this to its brokers as JSON. */
export interface SecurityFlags {
  readonly tls: { readonly caPem: string; readonly certificatePem: string; readonly keyPem: string } | null;
  readonly sasl: {
    readonly users: readonly Login[];
    /** The login with which the nodes authenticate to each other. */
    readonly node: Login;
    /** The mechanism in the settings that Ottla gives to clients, or null if no enabled one takes a password. */
    readonly clientMechanism: string | null;
  } | null;
  readonly kerberos: KerberosFlag | null;
  readonly awsIam: boolean;
  /** The key that signs tokens derives from this secret. */
  readonly oidc: { readonly secretBase64: string } | null;
  readonly acl: boolean;
  /** The flags as the user typed them, for error messages. */
  readonly names: SecurityFlagNames;
}

export interface KerberosFlag {
  readonly serviceName: string;
  /** The keys of the brokers' service principals. */
  readonly keytabBase64: string;
}

export type SecurityFlagNames = Readonly<Record<'tls' | 'sasl' | 'kerberos' | 'awsIam' | 'oidc' | 'acl', string>>;

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const MECHANISMS = 'sasl.enabled.mechanisms';
/** The mechanisms that each flag adds to those of `--user`. */
const ADDED_MECHANISMS = [
  ['awsIam', ['AWS_MSK_IAM', 'OAUTHBEARER']],
  ['oidc', ['OAUTHBEARER']],
  ['kerberos', ['GSSAPI']],
] as const;
const TOKEN_SETTINGS = /^sasl\.oauthbearer\.(jwks\.endpoint\.url|expected\.issuer|sub\.claim\.name)$/;

/** The settings that each flag determines, with or without a listener prefix. */
const DETERMINED = {
  tls: /^ssl\.(keystore\.|truststore\.|key\.password$|client\.auth$)/,
  sasl: /^(ottla\.)?sasl\.(jaas\.(config|file)|mechanism\..+|.*callback\.handler\.class)$/,
  kerberos: /^sasl\.kerberos\.service\.name$/,
  awsIam: TOKEN_SETTINGS,
  oidc: TOKEN_SETTINGS,
  acl: /^authorizer\.class\.name$/,
} as const;

export function protocolOf({ tls, sasl }: Pick<SecurityFlags, 'tls' | 'sasl'>): SecurityProtocol {
  if (sasl === null) return tls === null ? 'PLAINTEXT' : 'SSL';
  return tls === null ? 'SASL_PLAINTEXT' : 'SASL_SSL';
}

/** Returns the name that a listener has once the flags are applied. */
export function securedName(listenerName: string, flags: SecurityFlags): string {
  return listenerName === 'PLAINTEXT' ? protocolOf(flags) : listenerName;
}

/** Chooses from the mechanisms of the first listener for clients. `settings` are those before the flags are applied. */
export function clientMechanismOf(settings: ReadonlyMap<string, string>, protocol: SecurityProtocol): string | null {
  const [listener = 'PLAINTEXT'] = brokerListenerNames(settings);
  const ofListener = (name: string): string | undefined => settings.get(mechanismsSetting(name));
  const pinned = ofListener(listener) ?? ofListener(protocol) ?? settings.get(MECHANISMS);
  const enabled = pinned?.trim() ? elementsOf(pinned) : PASSWORD_MECHANISMS;
  return ['SCRAM-SHA-256', 'SCRAM-SHA-512', 'PLAIN'].find((mechanism) => enabled.includes(mechanism)) ?? null;
}

function brokerListenerNames(settings: ReadonlyMap<string, string>): string[] {
  return [...listenerProtocols(settings).keys()].filter((name) => !controllerNamesOf(settings).includes(name));
}

function mechanismsSetting(listenerName: string): string {
  return `listener.name.${listenerName.toLowerCase()}.${MECHANISMS}`;
}

export function applySecurityFlags(context: ListenerContext, flags: SecurityFlags): void {
  if (reportConflicts(context, flags)) return;
  const { settings } = context;
  const { tls, sasl, kerberos, awsIam, oidc, acl } = flags;

  const protocol = protocolOf(flags);
  renamePlaintextListener(settings, protocol);
  const listenerNames = [...listenerProtocols(settings).keys()];
  settings.set('listener.security.protocol.map', listenerNames.map((name) => `${name}:${protocol}`).join(','));

  if (tls !== null) {
    settings.set('ssl.keystore.type', 'PEM');
    settings.set('ssl.keystore.key', tls.keyPem);
    settings.set('ssl.keystore.certificate.chain', tls.certificatePem);
    settings.set('ssl.truststore.type', 'PEM');
    settings.set('ssl.truststore.certificates', tls.caPem);
  }

  if (sasl === null) return;
  const { users, node } = sasl;
  const added = [...new Set(ADDED_MECHANISMS.flatMap(([flag, mechanisms]) => (flags[flag] ? mechanisms : [])))];
  const isPinned = enableMechanisms(context, flags, [...PASSWORD_MECHANISMS, ...added]);
  const plainModule = { own: node, users: [...users, node], extra: isPinned ? { [NODE_LOGIN_OPTION]: 'true' } : {} };

  // The nodes log in to each other with PLAIN. With SCRAM, a client could replace their credential through the admin
  // API.
  settings.set('sasl.mechanism.inter.broker.protocol', 'PLAIN');
  settings.set('sasl.mechanism.controller.protocol', 'PLAIN');
  for (const mechanism of PASSWORD_MECHANISMS) {
    const text = loginModuleText(mechanism, mechanism === 'PLAIN' ? plainModule : { users });
    for (const name of listenerNames) settings.set(loginModuleSetting(name, mechanism), text);
  }

  const tokenOptions = { ...(awsIam && { ottlaAwsIam: 'true' }), ...(oidc && { ottlaOidcSecret: oidc.secretBase64 }) };
  for (const mechanism of added.filter((each) => each !== 'GSSAPI')) {
    const text = loginModuleText(mechanism, { users, extra: mechanism === 'OAUTHBEARER' ? tokenOptions : {} });
    for (const name of listenerNames) settings.set(loginModuleSetting(name, mechanism), text);
  }

  if (kerberos !== null) {
    settings.set('sasl.kerberos.service.name', kerberos.serviceName);
    const text = `${KERBEROS_LOGIN_MODULE} required principal="*" ${INLINE_KEYTAB_OPTION}="${kerberos.keytabBase64}";`;
    for (const name of listenerNames) settings.set(loginModuleSetting(name, 'GSSAPI'), text);
  }

  if (acl) settings.set('authorizer.class.name', STANDARD_AUTHORIZER);
  // The nodes must be super users under any authorizer, including one that the user configured without --acl.
  if (!settings.get('authorizer.class.name')?.trim()) return;
  const superUsers = [...(acl ? users.slice(0, 1) : []), node].map(({ username }) => `User:${username}`);
  settings.set('super.users', [...superUsers, settings.get('super.users')?.trim()].filter(Boolean).join(';'));
}

/** Enables the offered mechanisms unless the user has chosen among them, and returns whether the user has. */
function enableMechanisms(
  { given, settings, findings }: ListenerContext,
  flags: SecurityFlags,
  offered: readonly string[],
): boolean {
  const pins = [...given].filter(([name, { text }]) => baseName(name) === MECHANISMS && text.trim() !== '');
  if (!pins.some(([name]) => name === MECHANISMS)) settings.set(MECHANISMS, offered.join(','));
  if (pins.length === 0) return false;
  const typedNames = pins.map(([, setting]) => setting.typed);
  const typed = typedNames.join(' or ');
  const enabled = brokerListenerNames(settings).flatMap((name) =>
    elementsOf(settings.get(mechanismsSetting(name)) ?? settings.get(MECHANISMS) ?? ''),
  );
  const other = enabled.find((mechanism) => !offered.includes(mechanism));
  if (other !== undefined) {
    const ways = ADDED_MECHANISMS.filter(([, mechanisms]) => mechanisms.some((each) => each === other)).map(
      ([flag]) => `, or add ${flags.names[flag]}`,
    );
    findings.problem(
      `${typed} has ${JSON.stringify(other)}, which ${flags.names.sasl} does not offer. Choose from ${offered.join(', ')}${ways.join('')}.`,
      [],
    );
    findings.mention(...typedNames);
  }
  for (const [flag, mechanisms] of ADDED_MECHANISMS) {
    if (!flags[flag] || mechanisms.some((mechanism) => enabled.includes(mechanism))) continue;
    findings.problem(`${flags.names[flag]} needs ${mechanisms.join(' or ')}. Add that to ${typed}.`, []);
    findings.mention(...typedNames);
  }
  return true;
}

/** Renames the PLAINTEXT listener, because that name on a secured listener would be misleading in logs and metrics. */
function renamePlaintextListener(settings: Map<string, string>, name: string): void {
  for (const setting of ['listeners', 'advertised.listeners', 'inter.broker.listener.name', 'early.start.listeners']) {
    const text = settings.get(setting);
    if (text !== undefined) settings.set(setting, text.replace(/(?<=^\s*|,\s*)PLAINTEXT(?=:\/\/|\s*(,|$))/gi, name));
  }
  if (!settings.has('listeners')) settings.set('listeners', `${name}://:9092`);
  if (!settings.has('inter.broker.listener.name')) settings.set('security.inter.broker.protocol', name);
  const prefix = 'listener.name.plaintext.';
  for (const [setting, text] of [...settings].filter(([each]) => each.startsWith(prefix))) {
    settings.delete(setting);
    settings.set(`listener.name.${name.toLowerCase()}.${setting.slice(prefix.length)}`, text);
  }
}

/** Reports the settings that conflict with the flags, and returns true if there are any. */
function reportConflicts({ given, settings, profile, findings }: ListenerContext, flags: SecurityFlags): boolean {
  const used = (['tls', 'sasl', 'kerberos', 'awsIam', 'oidc', 'acl'] as const).filter((flag) => flags[flag]);
  const all = used.map((flag) => flags.names[flag]).join(' and ');
  const reasons: string[] = [];

  for (const flag of used) {
    const own = [...given].filter(([name, { text }]) => DETERMINED[flag].test(baseName(name)) && text.trim() !== '');
    if (own.length === 0) continue;
    const typed = [...new Set(own.map(([, setting]) => setting.typed))];
    findings.mention(...typed);
    reasons.push(
      `${flags.names[flag]} cannot be combined with ${typed.join(', ')}, because it makes that choice itself. Remove one or the other.`,
    );
  }

  const audience = [...given].find(
    ([name, { text }]) => name.endsWith('sasl.oauthbearer.expected.audience') && text.trim() !== '',
  );
  if (audience !== undefined && flags.awsIam && !flags.oidc) {
    findings.mention(audience[1].typed);
    reasons.push(
      `${audience[1].typed} is set, but IAM tokens have no audience. Remove it, or add ${flags.names.oidc}.`,
    );
  }

  const secured = [...listenerProtocols(settings)].find(([, protocol]) => protocol !== 'PLAINTEXT');
  if (secured !== undefined) {
    findings.mention('listeners');
    reasons.push(
      `Listener ${secured[0]} is already configured for ${secured[1]}, so ${all} cannot secure it. ` +
        `Use PLAINTEXT listeners, or leave out ${all}.`,
    );
  }

  // The flags may add protection to the protocol that the user asked for, but must not remove any.
  const interBroker = given.get('security.inter.broker.protocol');
  const wanted = interBroker?.text.trim().toUpperCase() || 'PLAINTEXT';
  const protocol = protocolOf(flags);
  if (!['PLAINTEXT', protocol, flags.tls && 'SSL', flags.sasl && 'SASL_PLAINTEXT'].includes(wanted)) {
    findings.mention(interBroker!.typed);
    reasons.push(
      `${interBroker?.typed} is ${wanted}, but with ${all} the brokers use ${protocol}. ` +
        `Remove the setting, or use ${flags.names.tls} for SSL and ${flags.names.sasl} for SASL.`,
    );
  }

  const quorum = settings.get('controller.quorum.voters') || settings.get('controller.quorum.bootstrap.servers') || '';
  const isCombined = ['broker', 'controller'].every((role) => settings.get('process.roles')?.includes(role));
  if (profile === 'kafka' && (!isCombined || elementsOf(quorum).length > 1)) {
    reasons.push(
      `This node is part of a larger cluster, whose other nodes would not have the secrets generated for ${all}. ` +
        'Use the ssl.* and sasl.* settings instead, or start the whole cluster with --brokers.',
    );
  }

  for (const reason of reasons) findings.problem(reason, []);
  return reasons.length > 0;
}
