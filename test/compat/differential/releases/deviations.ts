// The known differences from releases before 4.0. docs/guides/emulation.md gives the reasons.

import type { Deviation } from '../deviations.ts';

type Values = Pick<Deviation, 'apache' | 'ottla'>;

function listed(documented: string, script: RegExp, step: RegExp, path: RegExp, values: Values = {}): Deviation {
  return { documented, script, step, path, ...values };
}

export const oldVersionDeviations: readonly Deviation[] = [
  listed('`is_default`', /^describe-configs$/, /DescribeConfigs v0/, /isDefault$/, { apache: false, ottla: true }),
  listed(
    'The list of topic configs',
    /^describe-configs$/,
    /(topic|all there is|no keys) DescribeConfigs v0/,
    /configs\.length$/,
  ),
  // The old-formats scripts compare the converted messages of each codec.
  listed('grow by conversion', /^compression$/, /(gzip|snappy|lz4) Fetch v[0-3]$/, /records$/),
  listed('The records of a failed partition', /./, /Fetch v/, /records$/, { apache: null, ottla: '' }),
  listed('exceeds the fetch size', /^fetch$/, /one byte of a partition Fetch v[0-2]$/, /records$/, {
    apache: '',
    ottla: '<partial message>',
  }),
  listed('an unknown codec', /^old-formats-bad/, /unknown codec Produce/, /errorCode$/, { apache: -1, ottla: 76 }),
  listed('cannot be decompressed', /^old-formats-bad/, /not gzip Produce/, /errorCode$/, { apache: -1, ottla: 87 }),
  listed(
    'repeats a topic or partition',
    /^(list-)?offsets$/,
    /(twice|no partitions) (Offset|ListOffsets)/,
    /\.length$/,
  ),
  listed('OffsetCommit v0 for an unknown', /^offsets$/, /(topic|partition) OffsetCommit v0/, /errorCode$/, {
    apache: 3,
    ottla: 35,
  }),
];

const ofBothReleases: readonly Deviation[] = [
  // The script emulated-configs compares the settings that the two brokers' files do not set.
  listed('`ottla.emulate.release`', /^describe-configs$/, /\d broker( '01')? DescribeConfigs/, /configs\.length$/),
  listed('the end of a segment', /^emulated-roll$/, /both segments/, /records$/),
];

export const releaseDeviations: Readonly<Record<'2.8' | '3.9', readonly Deviation[]>> = {
  '2.8': [
    ...ofBothReleases,
    // The script emulated-refusals compares the other APIs.
    listed('inter-broker APIs', /^api-versions$/, /^\d+ ApiVersions/, /^apiKeys\.length$/),
    listed('Offsets in ZooKeeper', /^offsets$/, /Offset(Commit|Fetch) v0/, /^topics/),
    listed(
      'a timestamp below -2',
      /^(compression|list-offsets)$/,
      /greatest time|timestamp -([3-7]|100),/,
      /partitions\[0\]/,
    ),
    listed(
      'The aborted transactions of a failed partition',
      /^(fetch|compression$)/,
      /Fetch v/,
      /abortedTransactions$/,
      {
        apache: null,
      },
    ),
    listed('not a replica', /^fetch$/, /as a replica that is none/, /partitions\[0\]/),
    listed(
      'an unknown instance id',
      /^(static-members|offsets)/,
      /another name|unknown (name|instance)/,
      /(errorCode|protocolType|protocolName|assignment)$/,
    ),
    listed('marked as `LogAppendTime`', /^old-formats-bad-v1$/, /the log append time flag/, /^responses/),
    listed('The error message', /^(describe|emulated)-configs$/, /topic '\.'| AlterConfigs/, /errorMessage$/),
    listed('The error message', /^find-coordinator$/, /share key/, /^errorMessage$/),
    listed('DeleteTopics by name', /^offsets$/, /DeleteTopics/, /topicId$/),
    listed('a state in lower case', /^group-lists$/, /states stable/, /^groups\.length$/),
  ],
  '3.9': [
    ...ofBothReleases,
    listed(
      'for a single broker',
      /^incremental-alter-configs$/,
      /broker '1' min.insync.replicas=1/,
      /error(Code|Message)$/,
    ),
    listed('The error message', /^incremental-alter-configs$/, /\d group |advertised.listeners/, /errorMessage$/),
    listed('not finite', /^alter-client-quotas$/, /-Infinity bytes|(Infinity|NaN) per cent/, /error(Code|Message)$/),
    listed('not a replica', /^fetch$/, /as a replica that is none Fetch v1[67]/, /^nodeEndpoints|currentLeader/),
    listed('a group that does not exist', /^zombie-members$/, /before there is a group/, /errorCode$/, {
      apache: 25,
      ottla: 22,
    }),
    listed('a group that does not exist', /^offsets$/, /OffsetCommit v9/, /errorCode$/, { apache: 22, ottla: 69 }),
    listed('no open transaction', /^zombie-producers$/, /nothing is open/, /transactionStartTimeMs$/, { ottla: -1 }),
    listed('a share key', /^find-coordinator$/, /share key/, /^coordinators/),
    listed('OffsetFetch without groups', /^(offsets|group-lists)$/, /OffsetFetch v[89]/, /^$/, { apache: 'silence' }),
    listed('The telemetry APIs', /^emulated-refusals$/, /Telemetry/, /^$/, { ottla: 'closed' }),
  ],
};
