import { type Body, RawConnection } from './raw-client.ts';

/** Sends one request to a broker at `host:port`. */
export async function sendOnce(address: string, api: string, version: number, body: Body): Promise<Body> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':').at(-1)) });
  try {
    const response = await connection.send({ api, version, body });
    if (response.kind !== 'answer') throw new Error(`${api} got no response: ${response.kind}`);
    return response.body;
  } finally {
    connection.close();
  }
}

/** The levels in which 4.3 and 4.4 differ. */
export const LEVELS_OF = {
  '4.3': { 'metadata.version': 30, 'share.version': 1 },
  '4.4': { 'metadata.version': 33, 'share.version': 2 },
} as const;

/** Returns the finalized feature levels that each broker reports. */
export function finalizedLevels(bootstrapServers: string): Promise<Record<string, number>[]> {
  return Promise.all(
    bootstrapServers.split(',').map(async (address) => {
      const body = await sendOnce(address, 'ApiVersions', 4, { clientSoftwareName: 't', clientSoftwareVersion: '1' });
      const features = body['finalizedFeatures'] as { name: string; maxVersionLevel: number }[];
      return Object.fromEntries(features.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
    }),
  );
}
