/** The cost table: large and awkward inputs for every entry of the broker and the CLI. */
import { awsIamRows } from './aws-iam-rows.ts';
import { fileRows } from './file-rows.ts';
import { httpRows } from './http-rows.ts';
import { kafkaRows } from './kafka-rows.ts';
import { kerberosRows } from './kerberos-rows.ts';
import { oidcRows } from './oidc-rows.ts';
import { registryRows } from './registry-rows.ts';
import type { CostRow } from './row.ts';

export const costTable: Readonly<Record<string, readonly CostRow[]>> = {
  kafka: kafkaRows,
  http: httpRows,
  registry: registryRows,
  kerberos: kerberosRows,
  oidc: oidcRows,
  'AWS IAM': awsIamRows,
  files: fileRows,
};
