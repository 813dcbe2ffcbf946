// A test cluster is a temporary cluster for a user's test suite. Between two tests, `reset()` returns it to its baseline: the ACLs,
// users, quotas and settings that every test begins with, together with the declared topics and the schemas.
import type { ContinuedOffset } from '../../../broker-core/broker/cluster/broker.ts'
import type { TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { PreparedContents } from '../../startup/contents/prepare-contents.ts'
import type { RunningApp } from '../../startup/running-app.ts'
import { closeQuietly, deferred } from '../../base/scheduling/async.ts'
import { localPin } from '../../connections/connection-pins.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ClusterHold } from '../../local-cluster/brokers/start-barrier.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { localSaslCredentials } from '../../local-cluster/security/secured-properties.ts'
import { Baseline } from './baseline.ts'
import { requirePlaintextListener } from './option-errors.ts'
import type { Reset } from './reset-cluster.ts'
import { RetryWatch } from './retry-watch.ts'
import { TopicShapes } from './topic-shapes.ts'
import { describeAll, withCurrentShapes } from './topics.ts'

interface StateParts {
  readonly app: RunningApp
  readonly host: ClusterHost
  /** The brokers recognize connections from this environment as internal, and apply no ACLs or quotas to them. */
  readonly env: Env
  readonly contents: PreparedContents | undefined
}

interface ResetRequest {
  /** Whether topics with running consumers also restart at offset 0. Otherwise they are emptied, but their offsets continue. */
  readonly restartOffsets: boolean
  /** Whether to restore the schema registry to its baseline. */
  readonly schemas: boolean
  /** Topics for the next test only. */
  readonly topics: readonly TopicToCreate[]
}

/** Holds what a test cluster keeps from one test to the next, and cancels a test's pending waits when that test is over. */
export class TestState {
  readonly retries: RetryWatch
  readonly #parts: StateParts
  readonly #client: KafkaClient
  readonly #baseline: Baseline
  readonly #pendingWaits = new Set<AbortController>()
  /** Remembers the partition counts and replication factors of undeclared topics, so that a reset can restore them. */
  readonly #topicShapes = new TopicShapes()
  #producerClient: KafkaClient | undefined
  #lastReset: Promise<void> = Promise.resolve()
  #restoreSchemas: (() => Promise<void>) | undefined
  /** The topics that exist at the start of every test, apart from those of the bundle. */
  #declaredTopics: readonly TopicToCreate[] = []
  /** The offset at which each partition continues after the last reset emptied it under a running consumer. */
  #continuedOffsets: readonly ContinuedOffset[] = []

  constructor(parts: StateParts) {
    const { host, env } = parts
    this.#parts = parts
    // The pin makes the client reject any other cluster that appears on the same port.
    this.#client = createClient(
      { bootstrap: host.bootstrap, clientId: 'brokerbench', pin: localPin(() => host.shape.clusterId) },
      env,
    )
    this.#baseline = new Baseline(host)
    this.retries = new RetryWatch(host, env, message => this.#warn(message))
    // Called when the cluster's files have been replaced, for example by restoring a snapshot.
    host.onReplaced(() => {
      this.#continuedOffsets = []
    })
    parts.app.api.pendingWrites.onEnded((connection, { cause }) => {
      if (connection === 'local') this.#endTest(cause === 'restore' ? 'restored' : 'reset')
    })
  }

  /** Call this before the first test, once the contents have been applied. */
  async prepare(): Promise<void> {
    const { app, contents } = this.#parts
    if (contents !== undefined && contents.topics.length > 0)
      this.#declaredTopics = await withCurrentShapes(this.#client, contents.topics)
    this.#restoreSchemas = await app.checkpointSchemas()
    void this.retries.followBrokers()
  }

  /**
   * Calls `use` with the shared client. If the user has closed the plaintext listener in the UI since the cluster started, a temporary
   * client with SASL credentials is used instead.
   */
  async withClient<Result>(use: (client: KafkaClient) => Promise<Result>): Promise<Result> {
    const { host, env } = this.#parts
    const sasl = localSaslCredentials(host.shape.security)
    if (sasl === undefined) {
      requirePlaintextListener(host.shape.overrides)
      return await use(this.#client)
    }
    const client = createClient({ bootstrap: host.bootstrap, clientId: 'brokerbench', sasl }, env)
    return await use(client).finally(() => client.close())
  }

  /** Runs a wait or a send. Its signal also aborts when the test is over, so that it cannot reach into the next test. */
  async untilReset<Result>(callerSignal: AbortSignal, wait: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const controller = new AbortController()
    this.#pendingWaits.add(controller)
    return await wait(AbortSignal.any([callerSignal, controller.signal])).finally(() => this.#pendingWaits.delete(controller))
  }

  /** Runs a send. Sends have a client of their own, because only closing it stops their retries when the test is over. */
  async withProducerClient<Result>(send: (client: KafkaClient, signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const { host, env } = this.#parts
    const sasl = () => localSaslCredentials(host.shape.security)
    if (sasl() === undefined) requirePlaintextListener(host.shape.overrides)
    const pin = localPin(() => host.shape.clusterId)
    const client = (this.#producerClient ??= createClient({ bootstrap: host.bootstrap, clientId: 'brokerbench', pin, sasl }, env))
    return await this.untilReset(new AbortController().signal, signal => send(client, signal))
  }

  async setBaseline(client: KafkaClient, includesTopics: boolean): Promise<void> {
    await this.#baseline.set()
    this.#restoreSchemas = await this.#parts.app.checkpointSchemas()
    if (includesTopics) this.#declaredTopics = this.#excludeBundledTopics(await describeAll(client))
  }

  /** Resets that overlap run one after the other. */
  async reset(client: KafkaClient, request: ResetRequest): Promise<void> {
    const finished = deferred<void>()
    this.#parts.app.api.pendingWrites.end('local', {
      cause: 'reset',
      summary: 'the cluster was reset',
      started: finished.promise,
    })
    const reset = this.#lastReset.then(() => this.#parts.host.withHold(hold => this.#resetBehind(hold, client, request)))
    this.#lastReset = reset.catch(() => undefined).then(finished.resolve)
    await reset
  }

  async #resetBehind(hold: ClusterHold, client: KafkaClient, { restartOffsets, schemas, topics }: ResetRequest): Promise<void> {
    const { app, host, env, contents } = this.#parts
    const { repairCluster, resetCluster, startStoppedBrokers } = await import('./reset-cluster.ts')
    const reset: Reset = {
      client,
      host,
      declaredTopics: this.#declaredTopics,
      bundledTopics: contents?.bundledTopics ?? [],
      testTopics: this.#excludeBundledTopics(topics),
      shapes: this.#topicShapes,
      baseline: this.#baseline,
      continueOffsets: offsets => this.continueOffsets(offsets),
      hasRegistry: app.registryUrl !== undefined,
      restartOffsets,
    }
    // Not awaited, because a paused broker confirms the hold only when its fault has ended. Brokers handle calls in order.
    void hold.set('fetches')
    const endedWrites = app.api.pendingWrites.whenStopped('local')
    if (endedWrites !== undefined) {
      // They may be waiting for a broker, and whatever they still change must be undone below.
      await host.faults.clear()
      await startStoppedBrokers(reset)
      await endedWrites
    }
    await host.faults.clear()
    await repairCluster(reset)
    const leftovers = await this.retries.drain()
    await hold.set('all')
    const runningGroups = await resetCluster(reset)
    await app.schemasRead()
    if (schemas) await this.#restoreSchemas?.()
    await contents?.reseed({ host, registryUrl: app.registryUrl, env, isEphemeral: true })
    await app.api.resetFindings(runningGroups)
    this.retries.beginTest(leftovers)
    for (const clientId of await hold.set('none'))
      this.#warn(`Client "${clientId}" was still producing during the reset, so the next test may see its records.`)
  }

  #warn(message: string): void {
    this.#parts.app.notices.add('warning', 'Test isolation', message, 'local')
  }

  /**
   * Tells all brokers at which offsets the emptied partitions continue. Brokers keep these only in memory, so after a restart this is
   * called without an argument to send the same offsets again.
   */
  async continueOffsets(offsets = this.#continuedOffsets): Promise<void> {
    const { host } = this.#parts
    this.#continuedOffsets = offsets
    await Promise.all(host.view.value.brokers.map(({ brokerId }) => sendOffsets(host, brokerId, offsets)))
  }

  async close(): Promise<void> {
    this.#endTest('stopped')
    this.retries.close()
    await this.#client.close()
  }

  #excludeBundledTopics(topics: readonly TopicToCreate[]): TopicToCreate[] {
    return topics.filter(topic => this.#parts.contents?.bundledTopics.some(it => it.name === topic.name) !== true)
  }

  #endTest(event: 'reset' | 'restored' | 'stopped'): void {
    for (const wait of this.#pendingWaits)
      wait.abort(new FailureError({ code: 'CANCELLED', message: `the cluster was ${event} during the wait` }))
    void closeQuietly(this.#producerClient)
    this.#producerClient = undefined
  }
}

/** Does not wait for a broker that an injected fault has paused or slowed down. It receives the offsets when the fault ends. */
async function sendOffsets(host: ClusterHost, brokerId: number, offsets: readonly ContinuedOffset[]): Promise<void> {
  const activeFaults = host.faults.list().filter(({ ended, fault }) => ended === null && fault.broker === brokerId)
  const delivery = host.broker(brokerId).continueOffsets(offsets)
  const isStalled = activeFaults.some(({ fault }) => fault.pause === true || fault.disk === 'slow')
  if (isStalled) delivery.catch(() => undefined)
  else await delivery
}
