// A test cluster is a temporary cluster for a user's test suite. Between two tests, `reset()` returns it to its baseline: the ACLs,
// users, quotas and settings that every test begins with, together with the declared topics and the schemas.
import type { ContinuedOffset } from '../../../broker-core/broker/cluster/broker.ts'
import type { TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { RunningApp } from '../../app/running-app.ts'
import { localPin } from '../../connections/connection-pins.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { localSaslCredentials } from '../../local-cluster/security/secured-properties.ts'
import { Baseline } from './baseline.ts'
import { requirePlaintextListener } from './option-errors.ts'
import { TopicShapes } from './topic-shapes.ts'
import { createAll, describeAll } from './topics.ts'

/** A file with topics, schemas and committed offsets, named by the option `from`. It is imported at startup and after each reset. */
export interface TestBundle {
  readonly topics: ReadonlySet<string>
  readonly hasSchemas: boolean
  import(host: ClusterHost, registryUrl: string | undefined, env: Env): Promise<unknown>
}

interface StateParts {
  readonly app: RunningApp
  readonly host: ClusterHost
  /** The brokers recognize connections from this environment as internal, and apply no ACLs or quotas to them. */
  readonly env: Env
  readonly bundle: TestBundle | undefined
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
  readonly #parts: StateParts
  readonly #client: KafkaClient
  readonly #baseline: Baseline
  readonly #pendingWaits = new Set<AbortController>()
  /** Remembers the partition counts and replication factors of undeclared topics, so that a reset can restore them. */
  readonly #topicShapes = new TopicShapes()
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
    // Called when the cluster's files have been replaced, for example by restoring a snapshot.
    host.onReplaced(() => {
      this.#continuedOffsets = []
      this.#cancelWaits('restored')
    })
  }

  /** Creates the topics and imports the bundle before the first test. */
  async prepare(topics: readonly TopicToCreate[]): Promise<void> {
    const { app, host, env, bundle } = this.#parts
    this.#declaredTopics = await createAll(this.#client, this.#excludeBundledTopics(topics))
    await bundle?.import(host, app.registryUrl, env)
    this.#restoreSchemas = await app.checkpointSchemas()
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

  /** Runs a wait, such as one for records. Its signal also aborts when the test is over, so that the next test cannot fulfil it. */
  async untilReset<Result>(callerSignal: AbortSignal, wait: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const controller = new AbortController()
    this.#pendingWaits.add(controller)
    return await wait(AbortSignal.any([callerSignal, controller.signal])).finally(() => this.#pendingWaits.delete(controller))
  }

  async setBaseline(client: KafkaClient, includesTopics: boolean): Promise<void> {
    await this.#baseline.set()
    this.#restoreSchemas = await this.#parts.app.checkpointSchemas()
    if (includesTopics) this.#declaredTopics = this.#excludeBundledTopics(await describeAll(client))
  }

  async reset(client: KafkaClient, { restartOffsets, schemas, topics }: ResetRequest): Promise<void> {
    const { app, host, env, bundle } = this.#parts
    this.#cancelWaits('reset')
    const { resetCluster } = await import('./reset-cluster.ts')
    await host.faults.clear()
    const runningGroups = await resetCluster({
      client,
      host,
      declaredTopics: this.#declaredTopics,
      testTopics: this.#excludeBundledTopics(topics),
      shapes: this.#topicShapes,
      baseline: this.#baseline,
      continueOffsets: offsets => this.continueOffsets(offsets),
      hasRegistry: app.registryUrl !== undefined,
      // A bundle's records are imported with their original offsets, so its topics cannot continue at their current ones.
      restartOffsets: restartOffsets || bundle !== undefined,
    })
    // Wait until the schema registry has caught up with its topic.
    await app.schemasRead()
    if (schemas) await this.#restoreSchemas?.()
    await bundle?.import(host, app.registryUrl, env)
    // Clear the problems that were diagnosed in the previous test's clients.
    await app.api.resetFindings(runningGroups)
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
    this.#cancelWaits('stopped')
    await this.#client.close()
  }

  #excludeBundledTopics(topics: readonly TopicToCreate[]): TopicToCreate[] {
    return topics.filter(topic => this.#parts.bundle?.topics.has(topic.name) !== true)
  }

  #cancelWaits(event: 'reset' | 'restored' | 'stopped'): void {
    for (const wait of this.#pendingWaits)
      wait.abort(new FailureError({ code: 'CANCELLED', message: `the cluster was ${event} during the wait` }))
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
