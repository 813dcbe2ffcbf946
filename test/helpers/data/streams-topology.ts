import { join } from 'node:path'
import type { DescribedStreamsGroup } from '../../../broker-core/client/admin/streams-group.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { inferTopology, listInternalTopics } from '../../../src-main/admin/groups/topology/inferred-topology.ts'
import type { StreamsTopology } from '../../../src-main/contract/views/topology.ts'
import { observeStreamsApplication } from '../../../src-main/monitoring/applications/streams-threads.ts'

/** Written by `test/interop/java/streams-topology.test.ts`. */
export const recordingFile = join(import.meta.dirname, '..', '..', 'fixtures', 'streams-topology.json.br')

export type ClassicGroup = 'single' | 'threaded' | 'visits'

/** What one broker knew about the applications of `Shop.java`, and what each printed as its `Topology#describe()`. */
export interface TopologyRecording {
  readonly descriptions: Readonly<Record<string, string>>
  readonly partitionCounts: Readonly<Record<string, number>>
  /** The assignments are in base64. */
  readonly members: Readonly<Record<ClassicGroup, readonly { readonly memberId: string; readonly assignment: string }[]>>
  readonly streamsGroup: DescribedStreamsGroup
  readonly activity: ClientActivity | undefined
}

export function inferRecorded({ partitionCounts, members, activity }: TopologyRecording, group: ClassicGroup) {
  return inferTopology({
    group,
    members: members[group].map(it => ({ memberId: it.memberId, memberAssignment: Buffer.from(it.assignment, 'base64') })),
    committedTopics: [],
    internalTopics: listInternalTopics(group, { cluster: { topics: new Map(Object.entries(partitionCounts)) }, groups: [] }),
    countPartitions: topic => partitionCounts[topic],
    observed: activity && observeStreamsApplication(activity, group),
  })
}

/** Like a description, the edges name internal topics without the application id. */
export function listEdges({ subtopologies }: Pick<StreamsTopology, 'subtopologies'>, group: string): string[] {
  const edges = subtopologies.flatMap(({ id, sources, sinks, stores }) => [
    ...sources.map(topic => `${id} consumes ${topic}`),
    ...sinks.map(it => `${id} produces ${it.topic}`),
    ...stores.map(it => `${id} stores ${it.name}`),
  ])
  return edges.map(it => it.replace(` ${group}-`, ' ')).sort()
}

export function listDescribedEdges({ descriptions }: TopologyRecording, group: string): string[] {
  const verbs: Record<string, string> = { topics: 'consumes', topic: 'produces', stores: 'stores' }
  const sections = (descriptions[group] ?? '').split('Sub-topology: ').filter(it => /^\d+\n/.test(it))
  const edges = sections.flatMap(section =>
    [...section.matchAll(/\((topics?|stores): \[?([^\])]*)/g)].flatMap(([, kind = '', names = '']) =>
      names.split(', ').flatMap(name => (name === '' ? [] : `${Number.parseInt(section, 10)} ${verbs[kind]} ${name}`)),
    ),
  )
  return [...new Set(edges)].sort()
}
