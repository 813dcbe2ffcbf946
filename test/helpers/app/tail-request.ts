import type { InputOf } from '../../../src-main/contract/contract.ts'

type SetTailInput = InputOf<'topicSet.tail'>

interface TopicTail extends Omit<SetTailInput, 'topics' | 'from'> {
  readonly topic: string
  /** The first offset in each partition. Default: the end. */
  readonly from?: readonly number[]
}

/** The input with which the UI follows a single topic. */
export const tailRequest = ({ topic, from, ...request }: TopicTail): SetTailInput => ({
  ...request,
  topics: { kind: 'names', names: [topic] },
  isInSet: false,
  from: from === undefined ? null : [{ topic, topicId: null, offsets: from }],
})
