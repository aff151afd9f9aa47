import { NO_MD5 } from '../../base/md5.ts';
import { REGISTRY_ERRORS } from '../client/schemas/error-codes.ts';
import type { RegistryResponse } from '../client/schemas/registry-transport.ts';

export class RegistryError extends Error {
  override name = 'RegistryError';
  readonly errorCode: number;

  constructor(errorCode: number, message: string) {
    super(message);
    this.errorCode = errorCode;
  }
}

/** The machine is at fault, and not the schema or the file that holds it. */
export class NoMd5Error extends RegistryError {
  constructor() {
    super(
      REGISTRY_ERRORS.storeFailure,
      `The schema registry needs MD5 for the GUIDs of schemas, ${NO_MD5}. Run Ottla without FIPS mode.`,
    );
  }
}

export function responseOfError({ errorCode, message }: RegistryError): RegistryResponse {
  return { status: Number(String(errorCode).slice(0, 3)), body: JSON.stringify({ error_code: errorCode, message }) };
}
