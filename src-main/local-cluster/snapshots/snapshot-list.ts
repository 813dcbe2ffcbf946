import { isInternalTopic } from '../../../broker-core/kafka/model/internal-topics.ts'
import type { ListedSnapshot } from '../../contract/views/snapshots.ts'
import type { ClusterHost } from '../cluster-host.ts'
import { brokersFolderOf, type SavedSnapshot, savedSnapshots } from './saved-snapshots.ts'
import { findDamage } from './snapshot-check.ts'
import { changesSince, type ComparedContent } from './changes-since.ts'
import { configKey, type MetadataImage, type TopicImage } from '../../../broker-core/broker/controller/image.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import { LogDirectoryError } from '../../log-files/log-roots.ts'
import { openDirectoryFiles, type OpenedDirectory } from '../../log-files/opened-directory.ts'
import { storedGroups } from '../../log-files/stored-coordinators.ts'
import { findMetadataLog } from '../../log-files/metadata/find-metadata-log.ts'
import { openMetadataHistory } from '../../log-files/metadata/metadata-history.ts'
import { schemasTopic } from '../../base/internal-topics.ts'

/** Lists the snapshots with the changes since each one. A snapshot is read only once, and checked for damage once per reader. */
export class SnapshotList {
  readonly #host: ClusterHost
  /** A cache of the states of the most recently listed snapshots, by folder. */
  #saved = new Map<string, Promise<ComparedContent | undefined>>()

  constructor(host: ClusterHost) {
    this.#host = host
  }

  /** Returns a function that lists the snapshots. Repeated calls read only what the brokers have appended since. */
  reader(): () => Promise<ListedSnapshot[]> {
    let present: { readonly of: string; readonly read: StateReader } | undefined
    let checked = new Map<string, string | undefined>()
    return async () => {
      const { shape, snapshots, view } = this.#host
      const saved = savedSnapshots(shape.dataDirectory)
      // After a reset or a restore, the same paths refer to different files.
      const of = `${view.value.replacements} ${snapshots.changes.value}`
      if (present?.of !== of) {
        present = { of, read: stateReader(shape.dataDirectory) }
        checked = new Map()
      }
      const { read } = present
      for (const { folder, description } of saved)
        if (description !== undefined && !checked.has(folder)) checked.set(folder, findDamage(folder))
      const all = saved.map(it => withDamage(it, checked.get(it.folder)))
      const usable = all.filter(it => it.description !== undefined)
      this.#saved = new Map(usable.map(it => [it.folder, this.#saved.get(it.folder) ?? stateOf(it)]))
      const states = Promise.all(all.map(async it => await this.#saved.get(it.folder)))
      const now = all.length === 0 ? undefined : await read(shape.chosen ?? {})
      const then = await states
      return all.map((it, at) => ({ ...it.view, since: changesSince(then[at], now) }))
    }
  }
}

const withDamage = (saved: SavedSnapshot, damage: string | undefined): SavedSnapshot =>
  damage === undefined
    ? saved
    : { ...saved, view: { ...saved.view, problem: `This snapshot is damaged: ${damage}.` }, description: undefined }

const stateOf = async ({ folder, description }: SavedSnapshot): Promise<ComparedContent | undefined> =>
  description && (await stateReader(brokersFolderOf(folder))(description.cluster.properties))

/** `properties` are the server properties of the settings. Resolves with undefined if the files cannot be read. */
type StateReader = (properties: Readonly<Record<string, string>>) => Promise<ComparedContent | undefined>

/**
 * Reads the cluster state from the brokers' files in a folder, so it works for snapshots and for running or stopped brokers. Repeated
 * calls read only what was appended to the metadata log and the offsets topic.
 */
function stateReader(folder: string): StateReader {
  let history: { readonly path: string; readonly log: ReturnType<typeof openMetadataHistory> } | undefined
  let opened: { readonly directory: OpenedDirectory; readonly groups: Groups } | undefined
  async function read(properties: Readonly<Record<string, string>>): Promise<ComparedContent | undefined> {
    const path = findMetadataLog(folder)
    if (path === undefined) return undefined
    if (history?.path !== path) history = { path, log: openMetadataHistory(path) }
    const log = history.log.read()
    const image = log.imageBefore(log.endOffset)
    opened ??= openedIfAny(folder)
    const ranges = await rangesOf(image, opened?.directory)
    const own = [...image.topicsById.values()].filter(({ name }) => !isInternalTopic(name) && name !== schemasTopic)
    return {
      topics: new Map(
        own.map(it => [it.topicId, { name: it.name, ranges: ranges.get(it.name) ?? [], settings: topicSettings(image, it) }]),
      ),
      settings: new Map([...otherSettings(image), ...Object.entries(properties)]),
      groups: opened === undefined ? new Map() : await readCommittedOffsets(opened.groups),
      schemaChanges: ranges.get(schemasTopic)?.[0]?.end ?? 0,
    }
  }
  // Files appear and disappear while brokers are running, and a snapshot's files may be damaged.
  return properties => read(properties).catch(() => undefined)
}

type Groups = ReturnType<typeof storedGroups>

function openedIfAny(folder: string) {
  try {
    const directory = openDirectoryFiles(folder)
    return { directory, groups: storedGroups({ directory, compression: nodeCompression, nowMs: Date.now }) }
  } catch (error) {
    if (error instanceof LogDirectoryError) return undefined
    throw error
  }
}

async function rangesOf(image: MetadataImage, directory: OpenedDirectory | undefined) {
  const turn = createYielder()
  const ranges = new Map<string, { start: number; end: number }[]>()
  for (const { name, partitions } of image.topicsById.values()) {
    const files = partitions.map(({ partition }) => directory?.partition(name, partition))
    ranges.set(
      name,
      files.map(it => ({ start: it?.startOffset() ?? 0, end: it?.endOffset() ?? 0 })),
    )
    await turn()
  }
  return ranges
}

const topicSettings = (image: MetadataImage, { name, partitions }: TopicImage): ReadonlyMap<string, string> =>
  new Map([...(image.configs.get(configKey(resourceTypes.topic, name)) ?? []), ['partitions', String(partitions.length)]])

function* otherSettings(image: MetadataImage): Generator<[string, string]> {
  for (const [resource, values] of image.configs)
    if (!resource.startsWith(configKey(resourceTypes.topic, '')))
      for (const [name, value] of values) yield [`${resource} ${name}`, value]
  for (const [entity, { values }] of image.quotas) yield [`quota ${entity}`, JSON.stringify([...values])]
  for (const { name } of image.scramCredentials.values()) yield [`user ${name}`, '']
  for (const id of image.accessControlEntries.keys()) yield [`acl ${id}`, '']
  for (const id of image.brokers.keys()) yield [`broker ${id}`, '']
}

async function readCommittedOffsets(groups: Groups): Promise<Map<string, string>> {
  const positions = new Map<string, string>()
  for (const { groupId } of (await groups.listGroups({ states: new Set(), types: new Set() })).groups) {
    const { topics } = await groups.fetchOffsets({ groupId, memberId: null, memberEpoch: -1, topics: null, requireStable: false })
    const offsets = topics.flatMap(({ topic, partitions }) => partitions.map(it => `${topic} ${it.partition} ${it.offset}`))
    positions.set(groupId, offsets.sort().join())
  }
  return positions
}
