import type { Acl } from '../../public/security.ts';
import { Badge } from '../ui/layout.tsx';
import type { Column } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { labelOf, resourceWords } from './acl-terms.ts';

export const ACL_COLUMNS: readonly Column<Acl>[] = [
  {
    title: 'Principal',
    sortBy: ({ principal }) => principal,
    cell: ({ principal, host }) => (
      <>
        <Text value={principal} /> <span class="muted">{host !== '*' && <Text value={`from ${host}`} />}</span>
      </>
    ),
  },
  {
    title: 'Operation',
    sortBy: ({ permission, operation }) => `${permission} ${operation}`,
    cell: ({ permission, operation }) => (
      <>
        <Badge tone={permission === 'ALLOW' ? 'good' : 'bad'}>{labelOf(permission)}</Badge> {labelOf(operation)}
      </>
    ),
  },
  {
    title: 'Resource',
    sortBy: ({ resourceType, resourceName }) => `${resourceType} ${resourceName}`,
    cell(acl) {
      const [kind, name] = resourceWords(acl);
      return (
        <>
          <span class={name === '' ? '' : 'muted'}>{kind}</span> <Text value={name} />
        </>
      );
    },
  },
];
