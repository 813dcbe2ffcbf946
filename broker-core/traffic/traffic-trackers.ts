// All trackers of client activity for one broker or proxy. Each tracker follows one subject, such as commits or group members, in a table
// with a size limit. Most have `observers`: callbacks for the requests and responses of certain APIs. This file connects the trackers to
// each other, and does what applies to all of them: finding the observers of an API, reading the results, and resetting them.
import type { Compression } from '../kafka/env/codec.ts'
import type { Api } from '../kafka/protocol/api.ts'
import { AuthenticationTracker } from './authentications.ts'
import type { ClientActivity } from './client-activity.ts'
import { ErrorTracker } from './client-errors.ts'
import { ClientTracker } from './clients.ts'
import { CommitTracker } from './groups/commits.ts'
import { FetchTracker } from './consuming/consumed-topics.ts'
import type { ApiObserver } from './exchange.ts'
import { FaultHitTracker } from './fault-hits.ts'
import { GroupIncidentTracker } from './groups/group-incidents.ts'
import { StreamsTopologies } from './groups/heartbeats.ts'
import { MemberTracker } from './groups/members.ts'
import { MetadataTracker } from './metadata-requests.ts'
import { OffsetTracker } from './groups/offsets.ts'
import { PauseDetector } from './pause-detector.ts'
import { ProduceTracker } from './producing/produced-topics.ts'
import { ProducerTracker } from './producing/producers.ts'
import { HistoryTracker } from './record-history/history-tracker.ts'
import type { TopicLookup } from './record-history/offset-runs.ts'
import type { Scope } from './tally.ts'
import { TransactionalIdTracker } from './producing/transactional-ids.ts'
import { WrongPortTracker } from './wrong-ports.ts'

const noObservers: readonly ApiObserver[] = []

export class TrafficTrackers {
  readonly clients = new ClientTracker()
  readonly signIns = new AuthenticationTracker(this.clients)
  readonly topologies = new StreamsTopologies()
  readonly wrongPorts = new WrongPortTracker()
  readonly transactionalIds = new TransactionalIdTracker()
  /** Detects that this process was suspended, as when the computer slept. */
  readonly pauses = new PauseDetector()
  /** Counts the requests that injected faults have hit. */
  readonly faultHits = new FaultHitTracker()
  /** Knows who has produced, fetched and committed each offset. */
  readonly history: HistoryTracker
  readonly errors: ErrorTracker
  readonly members: MemberTracker
  readonly consumed: FetchTracker
  readonly #commits = new CommitTracker()
  readonly #metadata = new MetadataTracker()
  readonly #producers = new ProducerTracker()
  readonly #incidents: GroupIncidentTracker
  readonly #offsets: OffsetTracker
  readonly #produced: ProduceTracker
  /** By API key. */
  readonly #observers = new Map<number, ApiObserver[]>()

  constructor(options: TopicLookup & { readonly compression: Compression }) {
    this.members = new MemberTracker(options.topicNames, this.topologies)
    this.#incidents = new GroupIncidentTracker(this.pauses, this.members)
    this.history = new HistoryTracker(options, this.members, this.#commits)
    this.errors = new ErrorTracker(options.topicNames)
    this.consumed = new FetchTracker(options.topicNames)
    this.#offsets = new OffsetTracker(options.topicNames, this.consumed)
    this.#produced = new ProduceTracker(options.topicNames, options.compression)
    // Observers are called in this order. `members` must come before `#incidents`, which adds the reason to a member's departure.
    const observingTrackers = [
      this.#produced,
      this.#producers,
      this.consumed,
      this.#commits,
      this.members,
      this.transactionalIds,
      this.#offsets,
      this.#incidents,
      this.#metadata,
      this.history,
    ]
    for (const tracker of observingTrackers)
      for (const observer of tracker.observers)
        this.#observers.set(observer.api.key, [...this.listObservers(observer.api), observer])
  }

  listObservers(api: Api): readonly ApiObserver[] {
    return this.#observers.get(api.key) ?? noObservers
  }

  /** `scope` selects either the last few seconds or all time. */
  activity(scope: Scope, nowMs: number): Omit<ClientActivity, 'asOfMs' | 'sinceMs' | 'startedMs'> {
    return {
      resumedMs: this.pauses.resumedMs,
      // The number of rows that full tables have evicted.
      forgotten: this.#listTables().reduce((sum, table) => sum + table.forgotten, 0),
      clients: this.clients.activity(scope, nowMs),
      produced: this.#produced.activity(scope, nowMs),
      producers: this.#producers.activity(scope, nowMs),
      errors: this.errors.activity(scope, nowMs),
      faultHits: this.faultHits.activity(scope, nowMs),
      grownTopics: [...this.#produced.grownTopics],
      consumed: this.consumed.activity(scope, nowMs),
      members: this.members.activity(scope, nowMs),
      topologies: this.topologies.activity(),
      offsets: this.#offsets.activity(scope, nowMs),
      groupIncidents: this.#incidents.activity(scope, nowMs),
      metadataRequests: this.#metadata.activity(scope, nowMs),
      commits: this.#commits.activity(scope, nowMs),
      transactionalIds: this.transactionalIds.activity(scope, nowMs),
      access: [this.signIns.activity()],
      wrongPorts: this.wrongPorts.activity(scope, nowMs),
    }
  }

  /** Counts the rows of the tables that can grow large. */
  countRowsOfLargeTables(): number {
    const largeTrackers = [
      this.clients,
      this.#produced,
      this.consumed,
      this.#commits,
      this.members,
      this.transactionalIds,
      this.#offsets,
      this.errors,
    ]
    return largeTrackers.reduce((sum, { table }) => sum + table.size, 0)
  }

  reset(): void {
    this.history.clear()
    // Members and transactional producers send their settings only once. So their tables are not cleared. Only the count of evicted
    // rows (`forgotten`) is reset here, and `resetCounts` below keeps the rows of the clients that are still active.
    const retainedTables: readonly object[] = [this.members.table, this.transactionalIds.table]
    for (const table of this.#listTables())
      if (retainedTables.includes(table)) table.forgotten = 0
      else table.clear()
    this.#produced.grownTopics.clear()
    this.signIns.beginAgain()
    this.wrongPorts.table.clear()
    this.members.resetCounts()
    this.transactionalIds.resetCounts()
  }

  #listTables() {
    const producerTrackers = [this.#produced, this.#producers, this.transactionalIds]
    const consumerTrackers = [this.consumed, this.#commits, this.members, this.#offsets, this.#incidents]
    const trackers = [this.clients, this.errors, this.faultHits, this.#metadata, ...producerTrackers, ...consumerTrackers]
    return trackers.map(({ table }) => table)
  }
}
