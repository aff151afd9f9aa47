/** The table column that links to each row's topic. */
import { href } from '../shell/route.ts';
import type { Column } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';

export const TOPIC_COLUMN: Column<{ readonly topic: string }> = {
  title: 'Topic',
  sortBy: ({ topic }) => topic,
  cell: ({ topic }) => (
    <a href={href(['topics', topic])}>
      <Text value={topic} />
    </a>
  ),
};
