import type { RegistryResponse } from '../client/schemas/registry-transport.ts';

export class RegistryError extends Error {
  override name = 'RegistryError';
  readonly errorCode: number;

  constructor(errorCode: number, message: string) {
    super(message);
    this.errorCode = errorCode;
  }
}

export function responseOfError({ errorCode, message }: RegistryError): RegistryResponse {
  return { status: Number(String(errorCode).slice(0, 3)), body: JSON.stringify({ error_code: errorCode, message }) };
}
