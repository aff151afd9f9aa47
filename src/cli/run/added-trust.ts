/**
 * Makes a command trust the broker's CA and token endpoint. Production login code has no settings for these, and also
 * calls other services, so each variable names a copy of what was trusted before, with ours added.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '../../base/error-text.ts';
import { jvmProperty } from '../../base/jvm-option.ts';
import type { Logger } from '../../base/logger.ts';
import { readTextFile } from '../../io/limited-read.ts';
import { privateTemporaryDirectory } from '../../io/private-files.ts';
import { bundledRootsPem } from '../../net/tls-context.ts';
import { defaultTrustStore, extendedTrustStore } from './java-trust-store.ts';

const BUNDLE_BYTES_MAX = 64 * 1024 * 1024;
const SYSTEM_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
/** Every JVM reads this variable. The others override it, so they are changed if they set the same property. */
const TOOL_OPTIONS = 'JAVA_TOOL_OPTIONS';
const JAVA_VARIABLES = [TOOL_OPTIONS, 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS', 'JAVA_OPTS', 'KAFKA_OPTS', 'MAVEN_OPTS'];
const TRUST_STORE = 'javax.net.ssl.trustStore';
const ALLOWED_URLS = 'org.apache.kafka.sasl.oauthbearer.allowed.urls';

/** A variable whose file cannot be read is left as it is, with a warning. */
export async function trustAuthority(env: NodeJS.ProcessEnv, caPem: string, logger: Logger): Promise<void> {
  const directory = privateTemporaryDirectory();
  const save = (name: string, content: string | Buffer): string => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
  const warn = (variable: string, error: unknown): void =>
    logger.warn("cannot add the broker's CA to the trusted certificates", { variable, error: errorMessage(error) });

  for (const name of ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE']) {
    try {
      const own = env[name];
      const before = own ? readTextFile(own, BUNDLE_BYTES_MAX) : name === 'SSL_CERT_FILE' ? systemRoots() : '';
      env[name] = save(`${name}.pem`, `${before}\n${caPem}`);
    } catch (error) {
      warn(name, error);
    }
  }
  for (const name of JAVA_VARIABLES) {
    try {
      const path = propertyIn(env[name], TRUST_STORE) ?? (name === TOOL_OPTIONS ? defaultTrustStore(env) : undefined);
      if (path === undefined) continue;
      const options = [...JAVA_VARIABLES, name].map((each) => env[each] ?? '').join(' ');
      const store = await extendedTrustStore(path, propertyIn(options, `${TRUST_STORE}Password`) || null, caPem);
      env[name] = withProperty(env[name], TRUST_STORE, save(`${name}.jks`, store));
    } catch (error) {
      warn(name, error);
    }
  }
}

/** Kafka's Java client 4.0 and later refuses a token endpoint that is not listed. */
export function allowTokenUrl(env: NodeJS.ProcessEnv, url: string): void {
  for (const name of JAVA_VARIABLES) {
    const own = propertyIn(env[name], ALLOWED_URLS);
    if (own === undefined && name !== TOOL_OPTIONS) continue;
    const urls = new Set([own, url, url.replace('//127.0.0.1:', '//localhost:')].filter(Boolean));
    env[name] = withProperty(env[name], ALLOWED_URLS, [...urls].join(','));
  }
}

function systemRoots(): string {
  const bundle = SYSTEM_BUNDLES.find(existsSync);
  return bundle ? readTextFile(bundle, BUNDLE_BYTES_MAX) : bundledRootsPem();
}

/** As in the JVM, quotes may enclose any part of an option, and the last definition applies. */
function propertyIn(options: string | undefined, property: string): string | undefined {
  const prefix = `-D${property}=`;
  return options
    ?.match(/(?:"[^"]*"|'[^']*'|\S)+/g)
    ?.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'))
    .findLast((word) => word.startsWith(prefix))
    ?.slice(prefix.length);
}

function withProperty(options: string | undefined, property: string, value: string): string {
  return `${options ?? ''} ${jvmProperty(property, value)}`.trimStart();
}
