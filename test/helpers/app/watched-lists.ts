// What the UI's lists show when they open: the first complete update of their stream. It is as old as the sampler's last poll.
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { GroupListPart, WatchedGroup } from '../../../src-main/contract/views/groups.ts'
import type { TopicListPart } from '../../../src-main/contract/views/topics.ts'

interface Workbench {
  readonly stream: (
    name: 'topics.watch' | 'groups.watch',
    input: InputOf<'topics.watch'>,
    signal: AbortSignal,
  ) => AsyncIterable<unknown>
  /** Default: the local cluster. */
  readonly connection?: string
}

/** Includes the internal topics. */
export async function readTopics(workbench: Workbench) {
  const parts = await readUpdate<TopicListPart>(workbench, 'topics.watch')
  return [...new Map(parts.flatMap(part => part.changed.map(topic => [topic.name, topic]))).values()]
}

export async function readGroupList(workbench: Workbench) {
  const parts = await readUpdate<GroupListPart>(workbench, 'groups.watch')
  const groups = new Map<string, WatchedGroup>()
  for (const change of parts.flatMap(part => part.changed))
    groups.set(change.group, { ...groups.get(change.group), ...change } as WatchedGroup)
  const { asOfMs, lag, missing } = parts.at(-1) as GroupListPart
  return { asOfMs, lag, missing, groups: [...groups.values()] }
}

async function readUpdate<Part extends TopicListPart | GroupListPart>(
  { stream, connection = 'local' }: Workbench,
  name: 'topics.watch' | 'groups.watch',
): Promise<Part[]> {
  const parts: Part[] = []
  for await (const part of stream(name, { connection }, new AbortController().signal) as AsyncIterable<Part>) {
    parts.push(part)
    // The time is 0 until a poll has succeeded.
    if (part.isWhole && part.asOfMs > 0) return parts
  }
  throw new Error(`${name} ended before its list was complete`)
}
