// Checks the topic names in one CreateTopics request. A name must be legal, occur only once, and not exist yet. It also must not collide
// with an existing topic, or with one that was accepted earlier in the request. There are two kinds of collision:
// - `a.b` and `a_b` would have the same metric names, so Kafka rejects the second.
// - `orders` and `Orders` would share their partition directories on a case-insensitive file system (META-13).
import { internalTopics } from '../../../kafka/model/internal-topics.ts'
import type { ControllerState } from '../controller.ts'
import type { MetadataImage } from '../image.ts'
import { topicNameProblem } from '../../../kafka/model/topic-name.ts'
import { findCaseTwins, foldedTopicName } from '../topic-names.ts'
import { refusal, type Refusal } from './decision.ts'

const metadataTopic = '__cluster_metadata'

export class TopicNameChecker {
  /** The current cluster metadata. */
  private readonly image: MetadataImage
  private readonly fileSystemIgnoresCase: boolean
  private readonly repeatedNames = new Set<string>()
  /** The names that were accepted earlier in this request. */
  private readonly acceptedNames = new Set<string>()
  /** The names of topics that are yet to be created, by lower-case name: the internal topics, and the accepted names. */
  private readonly reservedByLowerCase = new Map([metadataTopic, ...internalTopics].map(name => [name, name]))
  /** The existing names by folded name, which is their spelling with `_` instead of `.`. Built on first use. */
  private existingByFoldedName: Map<string, string> | undefined

  constructor({ image, defaults }: ControllerState, requestedTopics: readonly { readonly name: string }[]) {
    this.image = image
    this.fileSystemIgnoresCase = defaults.ignoresCase
    const seen = new Set<string>()
    for (const { name } of requestedTopics) {
      if (seen.has(name)) this.repeatedNames.add(name)
      seen.add(name)
    }
  }

  /** Returns the error code and message for this name, or undefined if the topic can be created. */
  check(name: string): Refusal | undefined {
    if (this.repeatedNames.has(name)) return refusal('INVALID_REQUEST', 'Duplicate topic name.')
    if (name === metadataTopic) return refusal('INVALID_REQUEST', `Creation of internal topic ${name} is prohibited.`)
    if (this.image.topicsByName.has(name)) return refusal('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
    const problem = topicNameProblem(name) ?? this.describeCaseCollision(name) ?? this.describeMetricCollision(name)
    return problem === undefined ? undefined : refusal('INVALID_TOPIC_EXCEPTION', problem)
  }

  /** Records that this topic will be created, so that later names in the request cannot collide with it. */
  accept(name: string): void {
    this.acceptedNames.add(name)
    this.reservedByLowerCase.set(name.toLowerCase(), name)
  }

  private describeCaseCollision(name: string): string | undefined {
    if (!this.fileSystemIgnoresCase) return undefined
    // A twin is a topic whose name differs only in case.
    const twin = findCaseTwins(this.image, name)[0]?.name ?? this.reservedByLowerCase.get(name.toLowerCase())
    // An internal topic may be created under its own reserved name.
    if (twin === undefined || twin === name) return undefined
    return `Topic '${name}' collides with topic '${twin}': the names differ only in case, which the cluster's file system ignores. Choose another name.`
  }

  private describeMetricCollision(name: string): string | undefined {
    if (!/[._]/.test(name)) return undefined
    this.existingByFoldedName ??= new Map(
      [...this.image.topicsByName.keys()].map(existing => [foldedTopicName(existing), existing]),
    )
    const foldedName = foldedTopicName(name)
    const other =
      this.existingByFoldedName.get(foldedName) ??
      [...this.acceptedNames].find(accepted => foldedTopicName(accepted) === foldedName)
    return other === undefined ? undefined : `Topic '${name}' collides with existing topic: ${other}`
  }
}
