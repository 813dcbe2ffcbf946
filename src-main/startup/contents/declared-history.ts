// `declared.json` remembers what a project's file has ever declared. That tells what has left the file from what applications have
// created. There is one history for each cluster id, which a reset renews and a restore brings back.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { refused } from '../../base/failures.ts'
import { writingTo } from '../../base/files/file-errors.ts'
import type { ClusterShape } from '../../local-cluster/cluster-shape.ts'
import { savedSnapshots } from '../../local-cluster/snapshots/saved-snapshots.ts'
import { rejectNewerFile, tryReadJson, writeJsonFileAsync } from '../../settings/json-file.ts'
import type { DeclaredSchema } from '../../settings/project/cluster-description.ts'

const topicEntry = z.object({
  name: z.string(),
  /** The topics that had this name while it was declared. */
  ids: z.array(z.string()),
  /** Set from before the topic is created until its id is known. */
  isPending: z.boolean(),
  /** Each as `name=value`. */
  configs: z.array(z.string()),
})
const subjectEntry = z.object({ name: z.string(), levels: z.array(z.string()) })
const clusterEntry = z.object({ clusterId: z.string(), topics: z.array(topicEntry), subjects: z.array(subjectEntry) })
const historyFile = z.object({ version: z.literal(1), clusters: z.array(clusterEntry) })

type ClusterEntry = z.output<typeof clusterEntry>

const union = (known: readonly string[], added: readonly string[]): string[] => [...new Set([...known, ...added])]

export class DeclaredHistory {
  /** The topics of earlier clusters that no snapshot can bring back. */
  readonly lostTopicIds: ReadonlySet<string>
  readonly #path: string
  readonly #clusters: ClusterEntry[]
  readonly #current: ClusterEntry
  #savedText: string

  constructor({ dataDirectory, clusterId }: Pick<ClusterShape, 'dataDirectory' | 'clusterId'>) {
    this.#path = join(dataDirectory, 'declared.json')
    const stored = existsSync(this.#path) ? historyFile.safeParse(tryReadJson(this.#path)).data?.clusters : []
    if (stored === undefined) {
      rejectNewerFile(this.#path)
      throw refused(`${this.#path} is damaged, so it is unknown what has left the project’s file`, 'Delete it.')
    }
    this.#savedText = JSON.stringify(stored)
    this.#current = stored.find(it => it.clusterId === clusterId) ?? { clusterId, topics: [], subjects: [] }
    const earlier = stored.filter(it => it !== this.#current)
    const snapshotIds = earlier.length === 0 ? [] : savedSnapshots(dataDirectory).map(it => it.description?.cluster.clusterId)
    const isRestorable = (entry: ClusterEntry) => snapshotIds.some(id => id === undefined || id === entry.clusterId)
    this.#clusters = [...earlier.filter(isRestorable), this.#current]
    this.lostTopicIds = new Set(earlier.filter(it => !isRestorable(it)).flatMap(it => it.topics.flatMap(({ ids }) => ids)))
  }

  get subjects(): string[] {
    return this.#current.subjects.map(it => it.name)
  }

  hasTopic(topicId: string): boolean {
    return this.#current.topics.some(it => it.ids.includes(topicId))
  }

  hasConfig(topic: string, name: string, value: string | null): boolean {
    return this.#current.topics.some(it => it.name === topic && it.configs.includes(`${name}=${value}`))
  }

  forgetConfig(topic: string, name: string, value: string): void {
    const entry = this.#current.topics.find(it => it.name === topic)
    if (entry !== undefined) entry.configs = entry.configs.filter(it => it !== `${name}=${value}`)
  }

  hasLevel(subject: string, level: string): boolean {
    return this.#current.subjects.some(it => it.name === subject && it.levels.includes(level))
  }

  /** Save it before anything is created, so that a crash leaves nothing unaccounted for. */
  declare(topics: readonly TopicToCreate[], schemas: readonly DeclaredSchema[]): void {
    const current = this.#current
    for (const { name, configs = {} } of topics) {
      let entry = current.topics.find(it => it.name === name)
      if (entry === undefined) current.topics.push((entry = { name, ids: [], isPending: true, configs: [] }))
      entry.isPending = true
      entry.configs = union(
        entry.configs,
        Object.entries(configs).map(([config, value]) => `${config}=${value}`),
      )
    }
    for (const { subject: name, compatibility } of schemas) {
      let entry = current.subjects.find(it => it.name === name)
      if (entry === undefined) current.subjects.push((entry = { name, levels: [] }))
      if (compatibility !== undefined) entry.levels = union(entry.levels, [compatibility.toUpperCase()])
    }
  }

  /** Gives the pending topics their ids. Those that do not exist stay pending only if they are about to be created. */
  identify(existing: readonly { readonly name: string; readonly topicId: string }[], expected: readonly string[] = []): void {
    const ids = new Map(existing.map(it => [it.name, it.topicId]))
    for (const entry of this.#current.topics.filter(it => it.isPending)) {
      const id = ids.get(entry.name)
      if (id !== undefined) entry.ids = union(entry.ids, [id])
      entry.isPending = id === undefined && expected.includes(entry.name)
    }
  }

  async save(): Promise<void> {
    const text = JSON.stringify(this.#clusters)
    if (text === this.#savedText) return
    await writingTo(this.#path, () => writeJsonFileAsync(this.#path, { version: 1, clusters: this.#clusters }))
    this.#savedText = text
  }
}
