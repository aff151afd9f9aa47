import { createServer } from 'node:net';

/** Whether this machine has the address ::1, which some containers lack. */
export const hasIpv6 = await new Promise<boolean>((resolve) => {
  const server = createServer().once('error', () => resolve(false));
  server.listen(0, '::1', () => server.close(() => resolve(true)));
});
