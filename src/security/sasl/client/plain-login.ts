/** The client side of PLAIN (RFC 4616). */
import type { PasswordCredential, SaslLogin } from './sasl-login.ts';

export function plainLogin({ userName, password }: PasswordCredential): SaslLogin {
  return {
    mechanism: 'PLAIN',
    async authenticate(send) {
      await send(Buffer.from(`\0${userName}\0${password}`));
    },
  };
}
