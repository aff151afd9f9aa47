/** The events that report the hits of faults. */

import type { BrokerEvent } from '../../../base/event-log.ts';
import { plain, text } from '../../../base/event-text.ts';
import type { FaultRule } from '../../public/faults.ts';
import type { InstalledFault } from './installed-fault.ts';
import { requestText, type SeenRequest } from './matching.ts';
import type { Subject } from './request-subjects.ts';

export function requestHitEvent(fault: InstalledFault, request: SeenRequest, subject: Subject): BrokerEvent {
  const { id, rule } = fault;
  const { api, clientId } = request;
  const moment = rule.when === 'after' ? ' after it was applied' : '';
  return {
    kind: 'fault-hit',
    message: 'a fault hit a request',
    // The sentence names only the subject, all of which is in the fields.
    explanation: text`Fault ${plain(id)} hit ${plain(requestText(request, subject))}${moment}, and ${plain(effectText(rule))}.${plain(restartNote(fault))}`,
    fields: { fault: id, api, ...subject, ...(rule.error === undefined ? {} : { error: rule.error }), clientId },
    // An unlimited fault would otherwise push all other events out of the ring.
    ...(rule.times === 'always' ? { repeatKey: `${id} ${api} ${clientId}` } : {}),
  };
}

export function diskHitEvent(fault: InstalledFault, nodeId: number): BrokerEvent {
  const { id, rule } = fault;
  const effect = rule.disk === 'full' ? 'refused a write' : `delayed a write by ${rule.delayMs} ms`;
  return {
    kind: 'fault-hit',
    message: 'a fault hit a write to the disk',
    explanation: plain(
      `Fault ${id} made the disk of broker ${nodeId} ${rule.disk}, and ${effect}.${restartNote(fault)}`,
    ),
    fields: { fault: id, disk: rule.disk },
    repeatKey: id,
  };
}

function restartNote({ hasOutlivedRestart }: InstalledFault): string {
  return hasOutlivedRestart
    ? " It outlived the broker's restart; add it with untilRestart (--until-restart) to end it there."
    : '';
}

function effectText({ hold, delayMs, error, disconnect }: FaultRule): string {
  const effects = [
    hold === true && 'held it',
    delayMs !== undefined && `delayed it by ${delayMs} ms`,
    error !== undefined && `failed it with ${error}`,
    disconnect === true && 'closed the connection',
  ];
  return effects.filter(Boolean).join(' and then ') || 'only counted it';
}
