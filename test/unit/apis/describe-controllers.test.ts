import { expect, test } from 'vitest';
import { describeControllersHandler } from '../../../src/apis/describe-controllers.ts';
import { errorCode } from '../../../src/wire/errors.ts';

function describeAt(metadataVersion: number) {
  const image = { features: new Map([['metadata.version', metadataVersion]]), controllers: new Map() };
  const handler = describeControllersHandler({ controllers: { image, clusterId: 'cluster', leaderId: 1 } });
  return handler.handle({ endpointType: 2 }, { apiVersion: 2, connection: { listenerName: 'CONTROLLER' } });
}

test('DescribeCluster on a controller fails until the metadata.version lets controllers register', () => {
  expect(describeAt(14)).toEqual({
    errorCode: errorCode('UNSUPPORTED_VERSION'),
    errorMessage: expect.stringContaining('bootstrap.servers'),
  });
  expect(describeAt(15)).toMatchObject({ clusterId: 'cluster', endpointType: 2 });
});
