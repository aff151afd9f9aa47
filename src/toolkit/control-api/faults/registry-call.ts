/** What the faults do to one call of the schema registry. As with Kafka requests, waits add up and one fault fails it. */
import { unlessAborted } from '../../../base/abortable-waits.ts';
import type { RegistryResponse } from '../../client/schemas/registry-transport.ts';
import type { InstalledFault } from './installed-fault.ts';

export interface RegistryCall {
  readonly signal: AbortSignal;
  apply(): Promise<RegistryResponse>;
  disconnect(): void;
}

export function failsCall({ rule }: InstalledFault): boolean {
  return rule.error !== undefined || rule.disconnect === true;
}

export async function serveWithFaults(
  call: RegistryCall,
  faults: readonly InstalledFault[],
  onHit: (fault: InstalledFault) => void,
): Promise<RegistryResponse> {
  const hit = async (phase: 'before' | 'after'): Promise<RegistryResponse | null> => {
    let failure: InstalledFault | undefined;
    for (const fault of faults) {
      if ((fault.rule.when ?? 'before') !== phase || fault.isRemoved) continue;
      const waited = fault.wait(call.signal);
      onHit(fault);
      if (waited !== undefined) await unlessAborted(waited, call.signal);
      call.signal.throwIfAborted();
      if (failsCall(fault)) failure = fault;
    }
    if (failure === undefined) return null;
    if (failure.rule.disconnect === true) call.disconnect();
    const status = Number(failure.rule.error ?? 503);
    const message = `The error was injected by fault ${failure.id}.`;
    return { status, body: JSON.stringify({ error_code: status, message }) };
  };
  const early = await hit('before');
  const response = early ?? (await call.apply());
  return (await hit('after')) ?? response;
}
