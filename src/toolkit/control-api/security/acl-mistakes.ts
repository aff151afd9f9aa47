import { quoted } from '../../../base/phrases.ts';
import { topicNameProblem } from '../../../base/topic-name.ts';
import { WILDCARD } from '../../../metadata/acl-binding.ts';
import type { Acl } from '../../public/security.ts';

/** Returns a warning about the first ACL that Kafka accepts, but that is unlikely to match what its author meant. */
export function likelyMistake(acls: readonly Acl[]): string | null {
  return certainMistake(acls) ?? acls.map(({ principal }) => doubtAbout(principal)).find(Boolean) ?? null;
}

/** A name without a type is that of a user. */
export function doubtAbout(principal: string): string | null {
  if (principal.includes(':') && !principal.startsWith('User:'))
    return `${notOfLogin(principal)} If that is a user's name, put User: before it.`;
  return principal.includes(',') && !principal.includes('=') ? notOfList(principal) : null;
}

/** Unlike `likelyMistake`, this accepts a comma in a name, and the types of principals that a custom authorizer may know. */
export function certainMistake(acls: readonly Acl[]): string | null {
  for (const { principal, resourceType, resourceName: name, patternType } of acls) {
    const isMisspelt = /^users?:/i.test(principal) && !/^User:(?!User:)./s.test(principal);
    if (isMisspelt) return notOfLogin(principal);
    if (/,\s*User:/i.test(principal)) return notOfList(principal);
    if (principal.includes(WILDCARD) && !principal.endsWith(`:${WILDCARD}`) && !principal.includes('='))
      return `The * in ${quoted(principal)} is not a wildcard. Name each user, or use User:* for all users.`;
    const padded = [principal.slice(principal.indexOf(':') + 1), name].find((text) => text !== text.trim());
    if (padded !== undefined) return `The spaces around ${quoted(padded)} are part of the name.`;
    if (name === WILDCARD && patternType === 'LITERAL') continue;
    if (name.includes(WILDCARD)) {
      return `The * in ${quoted(name)} is not a wildcard. Use a literal * alone, or a prefix with --prefixed or patternType.`;
    }
    if (resourceType !== 'TOPIC') continue;
    if (/[^\w.-]/.test(name)) {
      return `${quoted(name)} matches no topic, because a topic's name has only ASCII letters, digits and . _ -`;
    }
    const problem = patternType === 'LITERAL' ? topicNameProblem(name) : null;
    if (problem !== null) return problem;
  }
  return null;
}

function notOfList(principal: string): string {
  return `${quoted(principal)} is one principal, and not a list.`;
}

function notOfLogin(principal: string): string {
  return `A login has a principal such as User:bob, unlike ${quoted(principal)}.`;
}

/** Names the wildcards and the prefixes of these ACLs, each of which covers more than one resource. */
export function broadPatterns(acls: readonly Acl[]): string[] {
  const phrases = acls.flatMap(({ resourceType, resourceName, patternType }) => {
    const type = resourceType.toLowerCase().replaceAll('_', ' ');
    if (resourceType === 'CLUSTER') return [];
    if (patternType === 'PREFIXED') return `${type} prefix ${quoted(resourceName)}`;
    return resourceName === WILDCARD ? `${type} ${quoted(resourceName)}` : [];
  });
  return [...new Set(phrases)];
}
