/** The rules for a listener's own certificate: when it is valid, and what may replace it at run time (KIP-226, KIP-978). */
import type { X509Certificate } from 'node:crypto';
import { ConfigError } from '../../config/config-key.ts';
import type { ListenerSettings } from '../../config/listener-settings.ts';
import { subjectOf } from './distinguished-name.ts';
import type { KeyMaterial } from './key-material.ts';

/** Throws ConfigError if replacing the stores could break clients or ACLs that rely on the current stores. */
export function assertReplaceable(
  { current, next }: { readonly current: KeyMaterial; readonly next: KeyMaterial },
  settings: ListenerSettings,
): void {
  const listener = `listener ${settings.listenerName}`;
  if ((current.keyPem === null) !== (next.keyPem === null)) {
    throw new ConfigError(`The key store of ${listener} can be added or removed only with a restart.`);
  }
  if ((current.trustedPem === null) !== (next.trustedPem === null)) {
    throw new ConfigError(`The trust store of ${listener} can be added or removed only with a restart.`);
  }
  if (current.keyPem === null) return;
  const [before, after] = [parse(current.chainPem[0]!), parse(next.chainPem[0]!)];
  const [nameBefore, nameAfter] = [subjectOf(before.raw), subjectOf(after.raw)];
  if (!settings.boolean('ssl.allow.dn.changes') && nameBefore.toLowerCase() !== nameAfter.toLowerCase()) {
    throw new ConfigError(
      `The new certificate of ${listener} has the distinguished name ${nameAfter}, but the current one has ` +
        `${nameBefore}. Keep the name, or restart the broker with ssl.allow.dn.changes=true.`,
    );
  }
  const kept = new Set(alternativeNames(after));
  const lost = alternativeNames(before).filter((name) => !kept.has(name));
  if (!settings.boolean('ssl.allow.san.changes') && lost.length > 0) {
    throw new ConfigError(
      `The new certificate of ${listener} lacks the subject alternative names ${lost.join(', ')}. ` +
        'Keep them, or restart the broker with ssl.allow.san.changes=true.',
    );
  }
}

/** Describes the first certificate of the chain that is not valid at `nowMs`, or returns null. */
export function validityProblem({ chainPem }: KeyMaterial, nowMs: number): string | null {
  for (const certificate of chainPem.map(parse)) {
    const [from, to] = [new Date(certificate.validFrom), new Date(certificate.validTo)];
    if (nowMs > to.getTime()) return `${subjectOf(certificate.raw)} expired at ${to.toISOString()}`;
    if (nowMs < from.getTime()) return `${subjectOf(certificate.raw)} is not valid before ${from.toISOString()}`;
  }
  return null;
}

function parse(pem: string): X509Certificate {
  return new (process.getBuiltinModule('node:crypto').X509Certificate)(pem);
}

/** Node escapes a comma inside a name, so the separator is unambiguous. */
function alternativeNames(certificate: X509Certificate): string[] {
  return certificate.subjectAltName?.split(', ') ?? [];
}
