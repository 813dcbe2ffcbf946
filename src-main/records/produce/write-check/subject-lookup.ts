// Reads the latest schema of a topic's subject, which is its associated one or else `TOPIC-value`. It remembers a registry outage for a
// while, so that writes to topics without schemas need not wait for a timeout each time.
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { oncePer } from '../../../base/once.ts'
import type { HttpAddress } from '../../../connections/http/http-address.ts'
import { HttpError } from '../../../connections/http/http-error.ts'
import { chooseAssociatedSubject, fetchAssociations } from '../../../connections/registry/associations.ts'
import { registryClient } from '../../../connections/registry/client.ts'
import { schemaReader, type VersionedSchema } from '../../../connections/registry/schema-reader.ts'

/** The subject for a topic's keys or values. If the registry says that it does not exist, both `latest` and `problem` are absent. */
export interface SubjectOfPart {
  readonly name: string
  readonly latest?: VersionedSchema
  /** Why it could not be read, such as an outage or a missing permission. */
  readonly problem?: string
  readonly isDenied?: boolean
}

interface TopicPart {
  readonly topic: string
  readonly part: 'key' | 'value'
}

const timeoutMs = 5_000
const outageMaxAgeMs = 30_000

/** Reads subjects, and remembers whether the registry is down. */
class SubjectLookup {
  #outage: { readonly problem: string; readonly untilMs: number } | undefined
  #isProbing = false
  readonly #client: KafkaClient

  constructor(client: KafkaClient) {
    this.#client = client
  }

  /** Always calls the registry, and notes whether it is down. Never rejects. To avoid the wait, check `findRecentOutage` first. */
  async read(registry: HttpAddress, topicPart: TopicPart): Promise<SubjectOfPart> {
    const [named, associations] = await Promise.all([
      this.#readLatest(registry, `${topicPart.topic}-${topicPart.part}`),
      fetchAssociations(registryClient(registry), topicPart, AbortSignal.timeout(timeoutMs)),
    ])
    const name = chooseAssociatedSubject(associations, () => this.#client.cluster().clusterId) ?? named.name
    return name === named.name ? named : await this.#readLatest(registry, name)
  }

  async #readLatest(registry: HttpAddress, name: string): Promise<SubjectOfPart> {
    try {
      const latest = await schemaReader(registryClient(registry)).version(name, 'latest', AbortSignal.timeout(timeoutMs))
      this.#outage = undefined
      return { name, latest }
    } catch (error) {
      const kind = error instanceof HttpError ? error.kind : undefined
      const { message: problem, name: errorName } = error as Error
      const isDown = kind === 'outage' || errorName === 'TimeoutError'
      this.#outage = isDown ? { problem, untilMs: performance.now() + outageMaxAgeMs } : undefined
      const isDenied = error instanceof HttpError && (error.response?.status === 401 || error.response?.status === 403)
      return kind === 'missing' ? { name } : { name, problem, isDenied }
    }
  }

  /** Returns the error message if the last request found the registry down, within the past 30 s. */
  findRecentOutage(): string | undefined {
    return this.#outage !== undefined && performance.now() < this.#outage.untilMs ? this.#outage.problem : undefined
  }

  /** Finds out in the background whether the outage is over. */
  probe(registry: HttpAddress, name: string): void {
    if (this.#isProbing) return
    this.#isProbing = true
    void this.#readLatest(registry, name).finally(() => {
      this.#isProbing = false
    })
  }
}

/** Returns one lookup per Kafka client, and so per connection. Changing the registry's settings creates a new client, and a new lookup. */
export const getSubjectLookup = oncePer((client: KafkaClient) => new SubjectLookup(client))
