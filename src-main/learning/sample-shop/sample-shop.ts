// The sample shop is a demo application that runs inside the app, and produces and consumes orders and payments. This file creates its
// topics, starts and stops its traffic, and removes it. The shop never touches the topics and groups of others: it remembers the topics
// that it has created, and picks another name, such as `shop-orders`, if one is taken.
import { deleteGroups, listGroups } from '../../../broker-core/client/admin/groups.ts'
import { createTopics, deleteTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { Failure } from '../../contract/failure.ts'
import type { SampleShopView } from '../../contract/views/cluster.ts'
import { toClientError, refused, toFailure } from '../../base/failures.ts'
import { watched, type Watched } from '../../base/scheduling/watch.ts'
import { paymentSchemas } from './shop-records.ts'
import {
  freeName,
  isShopShareGroup,
  isShopTopic,
  shopNames,
  type ShopNames,
  deadLetterTopicOf,
  shareGroupName,
  shopGroups,
  shopTopicNames,
  shopTopics,
  isShopGroup,
} from './shop-topics.ts'
import { configureShareGroup, shareLevel, type ShopShareGroup } from './shop-share-group.ts'
import type { ShopTraffic } from './shop-traffic.ts'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { shareOffsets } from '../../../broker-core/client/admin/share-offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { ClusterReplaced } from '../../base/cluster-replaced.ts'
import type { ShopStore } from './shop-store.ts'

const requestTimeoutMs = 10_000
/** Makes `client.refresh` load the metadata of all topics. */
const allTopics = null
/** The shop runs without its share group for users who may not use it. */
const shareGroupMissingCodes: readonly string[] = ['GROUP_ID_NOT_FOUND', 'GROUP_AUTHORIZATION_FAILED']

/** The existing groups that have the shop's names. */
interface GroupOwners {
  readonly ours: readonly string[]
  /** Groups that consume other topics, or have members but no committed offsets for the shop's topics. */
  readonly foreign: readonly string[]
}

/**
 * `ownTopics` are the shop's existing topics. The default group names are checked even if no broker lists them, because a group is not
 * listed while its coordinator moves, as it does after a start.
 */
async function classifyGroups(client: KafkaClient, ownTopics: ReadonlySet<string>): Promise<GroupOwners> {
  const { groups } = await listGroups(client, { timeoutMs: requestTimeoutMs })
  const listed = new Map(groups.map(it => [it.groupId, it]))
  const owners = { ours: [] as string[], foreign: [] as string[] }
  for (const groupId of new Set([...shopGroups, shareGroupName, ...listed.keys()].filter(isShopGroup))) {
    const group = listed.get(groupId)
    // A share group has the name of one of the shop's consumer groups, or the other way round.
    const isOfOtherType = group !== undefined && (group.type === 'share') !== isShopShareGroup(groupId)
    const topics = isOfOtherType ? [] : await listConsumedTopics(client, groupId)
    if (topics.length === 0 && group === undefined) continue
    if (isOfOtherType || isForeign(group?.state ?? '', topics, ownTopics)) owners.foreign.push(groupId)
    else owners.ours.push(groupId)
  }
  return owners
}

async function listConsumedTopics(client: KafkaClient, groupId: string): Promise<string[]> {
  if (!isShopShareGroup(groupId))
    return (await committedOffsets(client, groupId, { timeoutMs: requestTimeoutMs }))
      .filter(it => it.offset >= 0)
      .map(it => it.topic)
  const supportsShareGroups = (await shareLevel(client)) !== 0
  if (!supportsShareGroups) return []
  const offsets = await shareOffsets(client, groupId, { timeoutMs: requestTimeoutMs }).catch((error: unknown) => {
    if (error instanceof KafkaClientError && shareGroupMissingCodes.includes(error.code)) return []
    throw error
  })
  return offsets.map(it => it.topic)
}

/**
 * Whether a group belongs to someone else. An empty group without offsets does not, because using it loses nothing. `state` is '' for a
 * group that no broker lists.
 */
export function isForeign(state: string, committedTopics: readonly string[], ownTopics: ReadonlySet<string>): boolean {
  if (committedTopics.length === 0) return !['Empty', 'Dead', ''].includes(state)
  return committedTopics.some(topic => !ownTopics.has(topic))
}

/** The schema registry of the cluster. */
interface ShopSchemas {
  /** Registers Avro schemas in order, and returns the id of the last. */
  register(subject: string, schemas: readonly string[]): Promise<number>
  /** Deletes a subject, unless it has other versions than these. */
  remove(subject: string, schemas: readonly string[]): Promise<void>
}

export interface SampleShop {
  /** While the shop is absent, `topics` and `groups` are those that an earlier run has left. */
  readonly view: Watched<SampleShopView>
  /** Looks for leftovers of an earlier run, so that they can be reused or removed. */
  findLeftovers(): Promise<void>
  /** Creates missing topics and starts. Throws REFUSED if the shop is already running. */
  start(ordersPerSecond: number): Promise<void>
  changeRate(ordersPerSecond: number): void
  /**
   * Makes the shop's consumers join or leave their groups, while its producers continue. Throws REFUSED if the shop is not
   * running.
   */
  read(isReading: boolean): Promise<void>
  /** Stops the shop and deletes its topics and groups. */
  stop(): Promise<void>
  /** Stops the shop but keeps its topics and groups: when the app exits, or for the given reason, which is then shown. */
  pause(reason?: Failure): Promise<void>
  /**
   * Called when the cluster has been replaced, as by a reset or a restored snapshot. A running shop continues with new clients if the new
   * cluster has its topics. Otherwise it stops and says why.
   */
  followReplacement(event: ClusterReplaced): Promise<void>
}

export interface ShopSources {
  /** Throws if the cluster is read-only. */
  readonly client: () => KafkaClient
  /** For reads only, so it also works on read-only clusters. */
  readonly reader: () => KafkaClient
  /** Creates a separate client for a service, with this client id. The caller has to close it. */
  readonly serviceClient: (clientId: string) => KafkaClient
  /** Stores the topics that the shop has created, and its order numbers, outside the cluster. */
  readonly memory: ShopStore
  /** Undefined if there is no registry that the shop may use. Payments then embed their schema. */
  readonly schemas?: ShopSchemas | undefined
  readonly nowMs: () => number
}

/** The view of a shop that is not running. */
const absentView: SampleShopView = {
  state: 'absent',
  ordersPerSecond: 20,
  recordsProduced: 0,
  topics: [],
  groups: [],
  isReading: true,
  startedAtMs: null,
  failure: null,
}

/** A small shop that creates all kinds of traffic on a cluster, at an adjustable rate. */
export const createSampleShop = (sources: ShopSources): SampleShop => new Shop(sources)

class Shop implements SampleShop {
  readonly view = watched<SampleShopView>(absentView)
  readonly #sources: ShopSources
  #traffic: ShopTraffic | undefined
  /** Incremented by each pause and replacement, which cancel a start that is in progress. */
  #epoch = 0

  constructor(sources: ShopSources) {
    this.#sources = sources
  }

  async findLeftovers(): Promise<void> {
    const leftovers = await this.#loadLeftovers()
    if (this.view.value.state === 'absent') this.#updateView(leftovers)
  }

  async start(ordersPerSecond: number): Promise<void> {
    if (this.view.value.state !== 'absent') throw refused(`the sample shop is ${this.view.value.state}`)
    this.#updateView({ ...absentView, state: 'starting', ordersPerSecond, topics: shopTopicNames, groups: shopGroups })
    await this.#setUpAndRun()
  }

  changeRate(ordersPerSecond: number): void {
    this.#updateView({ ordersPerSecond })
  }

  async read(isReading: boolean): Promise<void> {
    if (this.#traffic === undefined) throw refused('the sample shop is not running')
    await this.#traffic.read(isReading)
    this.#updateView({ isReading })
  }

  async stop(): Promise<void> {
    const { state } = this.view.value
    if (state === 'starting' || state === 'stopping') throw refused(`the sample shop is ${state}`)
    this.#updateView({ state: 'stopping' })
    try {
      await this.#detachTraffic()?.stop()
      const remainingGroups = await removeShop(this.#sources)
      const message = `Some of the shop’s groups were not deleted: ${remainingGroups.join(', ')}. Delete them on the Groups page once they are empty.`
      this.#updateView(remainingGroups.length === 0 ? absentView : { ...absentView, failure: refused(message).failure })
    } catch (error) {
      this.#updateView({ ...absentView, ...(await this.#loadLeftovers()), failure: toFailure(error) })
      throw error
    }
  }

  async pause(reason?: Failure): Promise<void> {
    const { topics, groups, state } = this.view.value
    this.#epoch += 1
    await this.#detachTraffic()?.stop()
    if (isActive(state) && reason !== undefined) this.#updateView({ ...absentView, topics, groups, failure: reason })
  }

  async followReplacement({ summary, started }: ClusterReplaced): Promise<void> {
    const epoch = ++this.#epoch
    const wasActive = isActive(this.view.value.state)
    this.#detachTraffic()?.abandon()
    if (wasActive) this.#updateView({ state: 'starting', failure: null })
    await started
    if (epoch !== this.#epoch) return
    if (!wasActive) return await this.findLeftovers()
    const { topics } = await this.#loadLeftovers()
    if (epoch !== this.#epoch) return
    // Missing topics are not created again, because the user has just chosen a cluster state without them.
    if (topics.length === 0)
      this.#updateView({ ...absentView, failure: refused(`Stopped because ${summary}: its topics are gone.`).failure })
    // The error can be ignored here, because the view already shows it.
    else await this.#setUpAndRun().catch(() => undefined)
  }

  async #setUpAndRun(): Promise<void> {
    const epoch = this.#epoch
    const { client, memory, schemas, nowMs } = this.#sources
    try {
      const { names, shareGroup, content } = await setUpShop(client(), memory)
      // Loaded on demand, because only a running shop needs the code of the producer and the consumers.
      const { openTraffic } = await import('./shop-traffic.ts')
      if (epoch !== this.#epoch) return
      const schemaId = registerPaymentSchemas(schemas, names)
      this.#traffic = openTraffic(
        { ...this.#sources, names, shareGroup, schemaId, nextOrder: memory.nextOrder },
        {
          rate: () => this.view.value.ordersPerSecond,
          change: patch => this.#updateView(patch),
          isReading: this.view.value.isReading,
        },
      )
      this.#updateView({ ...content, state: 'running', startedAtMs: nowMs() })
    } catch (error) {
      if (epoch === this.#epoch) this.#updateView({ ...absentView, ...(await this.#loadLeftovers()), failure: toFailure(error) })
      throw error
    }
  }

  #detachTraffic(): ShopTraffic | undefined {
    const traffic = this.#traffic
    this.#traffic = undefined
    return traffic
  }

  #updateView(patch: Partial<SampleShopView>): void {
    this.view.set({ ...this.view.value, ...patch })
  }

  /** Reports no leftovers if the lookup fails. */
  async #loadLeftovers(): Promise<ShopContent> {
    try {
      return await loadShopContent(this.#sources.reader(), this.#sources.memory)
    } catch {
      return noContent
    }
  }
}

const isActive = (state: SampleShopView['state']): boolean => state === 'starting' || state === 'running'

async function setUpShop(client: KafkaClient, memory: ShopStore) {
  const { topics, brokers } = await client.refresh(allTopics, { timeoutMs: 10_000 })
  const ours = findOwnTopics(topics, memory)
  const { foreign } = await classifyGroups(client, ours)
  const isTaken = {
    topic: (name: string) => topics.has(name) && !ours.has(name),
    group: (name: string) => foreign.includes(name),
  }
  const names = shopNames(isTaken)
  // `share.version` 1 has share groups, and 2 adds their dead-letter topics.
  const shareVersion = await shareLevel(client)
  const group = freeName(shareGroupName, name => isTaken.group(name) || isTaken.topic(deadLetterTopicOf(name).name))
  const deadLetters = shareVersion >= 2 ? [deadLetterTopicOf(group)] : []
  const required = [...shopTopics.map(topic => ({ ...topic, name: names.topic(topic.name) })), ...deadLetters]
  const replicationFactor = Math.min(3, brokers.size)
  const absent = required.filter(topic => !topics.has(topic.name)).map(topic => ({ ...topic, replicationFactor }))
  if (absent.length > 0) await createShopTopics(client, absent, memory)
  const shareGroup: ShopShareGroup = { group, deadLetterTopic: deadLetters[0]?.name }
  const hasShareGroup = shareVersion >= 1 && (await configureShareGroup(client, shareGroup, 'set'))
  const content: ShopContent = {
    topics: required.map(it => it.name),
    groups: hasShareGroup ? [...names.groups, group] : names.groups,
  }
  return { names, content, shareGroup: hasShareGroup ? shareGroup : undefined }
}

async function createShopTopics(client: KafkaClient, topics: readonly TopicToCreate[], memory: ShopStore): Promise<void> {
  const created = await createTopics(client, topics, { timeoutMs: 20_000 })
  memory.addTopics(created.filter(topic => topic.error === 'NONE'))
  const failed = created.find(topic => topic.error !== 'NONE')
  if (failed !== undefined) throw toClientError(failed.error, failed.message, { topic: failed.name })
}

/** Returns the existing topics that the shop has created. Comparing ids excludes a topic that someone else has recreated. */
const findOwnTopics = (topics: ReadonlyMap<string, TopicMetadata>, memory: ShopStore): ReadonlySet<string> =>
  new Set(memory.topics().flatMap(({ name, topicId }) => (topics.get(name)?.topicId === topicId ? name : [])))

type ShopContent = Pick<SampleShopView, 'topics' | 'groups'>
const noContent: ShopContent = { topics: [], groups: [] }

/** The topics and groups that the shop has in a cluster. */
async function loadShopContent(client: KafkaClient, memory: ShopStore): Promise<ShopContent> {
  if (memory.topics().length === 0) return noContent
  const { topics: existing } = await client.refresh(allTopics, { timeoutMs: 10_000 })
  const topics = findOwnTopics(existing, memory)
  if (topics.size === 0) return noContent
  return { topics: [...topics], groups: (await classifyGroups(client, topics)).ours }
}

/** Returns the groups that could not be deleted. */
async function tryDeleteGroups(client: KafkaClient, groups: readonly string[]): Promise<string[]> {
  const outcomes = await deleteGroups(client, groups, { timeoutMs: 10_000 })
  return outcomes.filter(({ error }) => error !== 'NONE' && error !== 'GROUP_ID_NOT_FOUND').map(it => it.groupId)
}

/** Returns the groups that remain. */
async function removeShop({ client: getClient, memory, schemas }: ShopSources): Promise<string[]> {
  const client = getClient()
  const { topics, groups } = await loadShopContent(client, memory)
  if (topics.length === 0) return []
  // Delete the groups first, while their topics still exist, so that none of their state is left behind.
  const remainingGroups = await tryDeleteGroups(client, groups)
  for (const group of groups.filter(isShopShareGroup))
    await configureShareGroup(
      client,
      { group, deadLetterTopic: topics.find(name => name === deadLetterTopicOf(group).name) },
      'remove',
    )
  await deleteTopics(client, topics, { timeoutMs: 20_000 })
  const payments = topics.find(name => isShopTopic(name, 'payments'))
  // The registry may have been switched off since.
  if (payments !== undefined) await schemas?.remove(toValueSubject(payments), paymentSchemas).catch(() => undefined)
  // Under load, a member may still have been leaving during the first attempt.
  return await tryDeleteGroups(client, remainingGroups)
}

const toValueSubject = (topic: string): string => `${topic}-value`

/** Returns the id of the newest payment schema. Undefined if there is no registry or it fails, because the shop also runs without one. */
const registerPaymentSchemas = async (schemas: ShopSchemas | undefined, names: ShopNames): Promise<number | undefined> =>
  await schemas?.register(toValueSubject(names.topic('payments')), paymentSchemas).catch(() => undefined)
