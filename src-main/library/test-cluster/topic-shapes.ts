// A test cluster is reset between tests, which deletes its topics. A topic that a running application consumes cannot be deleted, so it
// is restored to its earlier shape instead: its partition count and replication factor.
import { createTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { throwFirstError } from '../../admin/access/access-control.ts'

type Shape = Required<Pick<TopicToCreate, 'partitions' | 'replicationFactor'>>

/** Remembers shapes from one reset to the next, for topics whose shape the cluster's options do not declare. */
export class TopicShapes {
  /** `default` marks a topic that a single test has requested. After that test, it gets the broker's default shape. */
  #rememberedShapes = new Map<string, Shape | 'default'>()

  /**
   * Call this at each reset. Returns the shape to restore for each consumed topic, and forgets the topics that the reset deletes.
   * `testTopics` are those that the next test has requested.
   */
  async update(
    client: KafkaClient,
    consumedTopics: readonly TopicMetadata[],
    testTopics: readonly TopicToCreate[],
  ): Promise<ReadonlyMap<string, Shape>> {
    const shapes = new Map<string, Shape>()
    for (const { name, partitions } of consumedTopics) {
      const currentShape = { partitions: partitions.length, replicationFactor: partitions[0]?.replicas.length ?? 1 }
      const earlierShape = this.#rememberedShapes.get(name) ?? currentShape
      shapes.set(name, earlierShape === 'default' ? await readDefaultShape(client) : earlierShape)
    }
    this.#rememberedShapes = new Map<string, Shape | 'default'>([
      ...testTopics.map(it => [it.name, 'default'] as const),
      ...shapes,
    ])
    return shapes
  }
}

/** A dry run of CreateTopics responds with the broker's defaults. */
async function readDefaultShape(client: KafkaClient): Promise<Shape> {
  const results = await createTopics(client, [{ name: 'brokerbench-default-shape' }], { validateOnly: true })
  throwFirstError(results)
  const { partitions, replicationFactor } = results[0] as Shape
  return { partitions, replicationFactor }
}
