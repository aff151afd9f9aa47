/** Turns the KDC's refusals into events. A client that gets no ticket never reaches a broker's own login. */
import type { BrokerEvent } from '../../../base/event-log.ts';
import { TestkitError } from '../../public/errors.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import type { KdcControl } from './kdc-control.ts';

/** If no broker is running, `broker` returns undefined or throws a TestkitError, and the refusal is dropped. */
export function reportRefusals(kdc: KdcControl | null, broker: () => TestkitNode | undefined): void {
  if (kdc === null) return;
  kdc.onRefusal = (cause) => {
    try {
      broker()?.events.report(refusalEvent(cause));
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
    }
  };
}

function refusalEvent(cause: string): BrokerEvent {
  return {
    kind: 'login-denied',
    message: 'the KDC refused a request',
    explanation: `The KDC refused a request: ${cause}`,
    fields: { mechanism: 'GSSAPI', cause },
    repeatKey: `KDC ${cause}`,
  };
}
