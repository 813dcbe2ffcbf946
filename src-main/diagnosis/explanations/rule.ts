import type { EverydayQuestion } from '../../contract/views/explanations.ts'
import { formatList } from '../../shared/text/lists.ts'
import type { ExplainedCluster, ExplainedGroup, ExplainedTopic, NamedClient, TopicConsumer, TopicProducer } from './subjects.ts'

export interface RuleStatement {
  readonly sentence: string
  readonly isNotable?: boolean
  /** Replaces the rule's setting. */
  readonly setting?: string
  /** The clients that it is about. A rule about one consumer or producer need not name it. */
  readonly clients?: readonly NamedClient[]
}

type Explain<Subject extends unknown[]> = (...args: [...Subject, cluster: ExplainedCluster]) => RuleStatement | undefined

/** Each function returns a statement only if the evidence shows that it holds for its subject. */
export interface ExplanationRule {
  readonly id: string
  /** It can be notable only under the first. */
  readonly questions: readonly EverydayQuestion[]
  /** As the Java client or the broker spells it. */
  readonly setting: string
  readonly lab: string
  readonly ofTopic?: Explain<[ExplainedTopic]>
  readonly ofGroup?: Explain<[ExplainedGroup]>
  /** Not called for share groups, which commit no offsets. */
  readonly ofGroupInTopic?: Explain<[ExplainedGroup, ExplainedTopic]>
  readonly ofConsumer?: Explain<[TopicConsumer, ExplainedTopic]>
  readonly ofProducer?: Explain<[TopicProducer, ExplainedTopic]>
}

/** `orders-0 and orders-2`. */
export const namePartitions = (topic: ExplainedTopic, partitions: readonly { readonly partition: number }[]): string =>
  formatList(partitions.map(it => `${topic.name}-${it.partition}`))
