// An idle cluster is still polled every second. These filters keep results that only have a newer time away from the UI.
import { isDeepStrictEqual } from 'node:util'
import type { ClusterStatus } from '../../contract/views/cluster.ts'
import type { GroupListPart } from '../../contract/views/groups.ts'
import type { TopicListPart } from '../../contract/views/topics.ts'

/** Whether an item tells nothing that the previous one has not. */
type IsUnchanged<Item> = (item: Item, previous: Item) => boolean

export async function* skipUnchanged<Item>(
  items: AsyncIterable<Item>,
  isUnchanged: IsUnchanged<NoInfer<Item>>,
): AsyncGenerator<Item, void> {
  let previous: Item | undefined
  for await (const item of items) {
    if (previous === undefined || !isUnchanged(item, previous)) yield item
    previous = item
  }
}

/** The UI shows how old the figures of a large cluster are, so a status with `progress` always counts as a change. */
export const isStatusUnchanged: IsUnchanged<ClusterStatus> = (status, previous) =>
  status.progress === undefined &&
  isDeepStrictEqual({ ...status, asOfMs: previous.asOfMs, memoryBytes: previous.memoryBytes }, previous)

/** `changed` and `removed` are differences, whereas the other fields are states. */
export function isListUnchanged<Part extends TopicListPart | GroupListPart>(part: Part, previous: Part): boolean {
  const { changed, removed, asOfMs } = previous
  const isEmpty = part.changed.length === 0 && part.removed.length === 0
  return isEmpty && asOfMs > 0 && isDeepStrictEqual({ ...part, changed, removed, asOfMs }, previous)
}
