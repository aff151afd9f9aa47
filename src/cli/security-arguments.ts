/** The security flags on the command line. No message here contains a password. */
import { errorMessage } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import { type LocalSecurity, type SecurityOptions, securityOptionsProblem } from '../local/local-security.ts';

export interface SecurityArguments {
  tls?: boolean;
  /** Each is `name:password`. The option parser must not validate them, because its errors quote the argument. */
  user?: string[];
  kerberos?: boolean;
  awsIam?: boolean;
  oidc?: boolean;
  acl?: boolean;
}

const NAMES = {
  tls: '--tls',
  sasl: '--user',
  kerberos: '--kerberos',
  awsIam: '--aws-iam',
  oidc: '--oidc',
  acl: '--acl',
};

/** Returns the parsed options, or an error message if the arguments are invalid. */
export function parseSecurityArguments(given: SecurityArguments, hasProject = false): SecurityOptions | string {
  const { tls = false, user = [], kerberos = false, awsIam = false, oidc = false, acl = false } = given;
  if (user.some((text) => !text.includes(':'))) return '--user takes name:password, such as --user alice:secret.';
  const users = user.map((text) => {
    const colon = text.indexOf(':');
    return { username: text.slice(0, colon), password: text.slice(colon + 1) };
  });
  const options = { tls, users, kerberos, awsIam, oidc, acl, names: NAMES };
  // The users that the other flags need may be in the project file.
  if (hasProject && users.length === 0) return options;
  return securityOptionsProblem(options) ?? options;
}

/**
 * Writes the files that clients need to connect. An ephemeral broker has no data directory, so they go into a temporary
 * directory that lasts only as long as the process.
 */
export function saveEphemeralClientFiles(security: LocalSecurity, logger: Logger): void {
  try {
    security.saveForClients();
  } catch (error) {
    logger.warn('cannot write client.properties; set TMPDIR to a writable directory', {
      error: errorMessage(error),
      caCertificate: security.caCertificate,
    });
  }
}
