/** Decides which events a caller may see. */
import { TEXT_LENGTH_MAX } from '../../base/event-log.ts';
import type { ResourceType } from '../../security/authorization/acl-types.ts';
import { type Permissions, SUPER_USER_PERMISSIONS } from '../../security/authorization/permissions.ts';
import type { KafkaEvent } from '../api/events.ts';
import { topicsOf } from './public-event.ts';

/** An event is visible if the caller may describe every topic, group and transactional ID that it names. */
export function isVisible({ topic, group, transactionalId, details }: KafkaEvent, permissions: Permissions): boolean {
  if (!permissions.isEnforced || permissions === SUPER_USER_PERMISSIONS) return true;
  // A name that the event log has truncated cannot be checked, because an ACL may deny the full name.
  const mayDescribe = (type: ResourceType, name: unknown): boolean =>
    typeof name !== 'string' || (name.length <= TEXT_LENGTH_MAX && permissions.allowsSilently('DESCRIBE', type, name));
  return (
    mayDescribe('GROUP', group) &&
    mayDescribe('TRANSACTIONAL_ID', transactionalId) &&
    [topic, ...topicsOf(details)].every((name) => mayDescribe('TOPIC', name))
  );
}
